//! Endpoints: binding, dialling, accepting, and their relays and public addresses.

use std::net::SocketAddr;
use std::str::FromStr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use bytes::Bytes;
use iroh::endpoint::{
    Accepting, Builder, ConnectError, Connection, ConnectionError, Incoming, PortmapperConfig, QuicTransportConfig,
    QuicTransportConfigBuilder, VarInt, presets,
};
use iroh::tls::CaTlsConfig;
use iroh::{Endpoint, EndpointAddr, EndpointId, RelayConfig, RelayMap, RelayMode, RelayUrl, SecretKey, TransportAddr};
use napi::bindgen_prelude::{Error, Result, Status};
use rustls_pki_types::CertificateDer;

use crate::connections::{STREAM_WINDOW, WINDOW};
use crate::errors::{chain, connect_code};
use crate::queue::Kind;
use crate::quiet::Quiet;
use crate::{BindOptions, Core, lock, runtime};

/// Limits the handshakes in progress plus the connections that JavaScript has not accepted yet. Further connections are refused.
const PENDING_INBOUND: u32 = 256;
/// With this many pending connections, a new peer must first prove its address. Packets with forged addresses then cannot fill the other slots.
const UNPROVEN_INBOUND: u32 = 32;

pub struct Bound {
    pub endpoint: Endpoint,
    pending: AtomicU32,
    quiet: Option<Quiet>,
}

impl Bound {
    pub fn set_alpns(&self, alpns: Vec<String>) {
        if let Some(quiet) = &self.quiet {
            quiet.set_accepted(&alpns);
        }
        self.endpoint.set_alpns(alpns.into_iter().map(String::into_bytes).collect());
    }

    fn accept(&self, incoming: Incoming) -> std::result::Result<Accepting, ConnectionError> {
        match self.quiet.as_ref().and_then(|quiet| quiet.for_incoming(&self.endpoint, &incoming)) {
            Some(config) => incoming.accept_with(config),
            None => incoming.accept(),
        }
    }

    async fn connect(&self, target: EndpointAddr, alpn: &str) -> std::result::Result<Connection, ConnectError> {
        let options = self.quiet.as_ref().and_then(|quiet| quiet.for_dial(alpn)).unwrap_or_default();
        Ok(self.endpoint.connect_with_opts(target, alpn.as_bytes(), options).await?.await?)
    }
}

pub fn invalid(text: impl ToString) -> Error {
    Error::new(Status::InvalidArg, text.to_string())
}

impl Core {
    pub fn bind(self: &Arc<Self>, secret: &[u8], options: BindOptions) -> Result<u32> {
        let quiet = options.quiet.as_ref().map(|quiet| Quiet::new(quiet, &options.alpns)).transpose()?;
        let builder = builder(secret, options)?;
        let (core, handle) = (self.clone(), self.next_handle());
        runtime().spawn(async move {
            match builder.bind().await {
                Ok(endpoint) => {
                    let sockets = endpoint.bound_sockets().into_iter().map(|socket| socket.to_string());
                    let text: Vec<_> = std::iter::once(endpoint.id().to_string()).chain(sockets).collect();
                    let bound = Arc::new(Bound { endpoint, pending: AtomicU32::new(0), quiet });
                    lock(&core.endpoints).insert(handle, bound.clone());
                    if core.queue.is_closed() {
                        // The JavaScript thread ended meanwhile, and may not have seen this endpoint.
                        return bound.endpoint.close().await;
                    }
                    core.queue.push(Kind::Bound, handle, 0, text.join("\n"));
                    core.accept(handle, bound).await;
                }
                Err(error) => core.queue.push(Kind::BindFailed, handle, 0, chain(&error)),
            }
        });
        Ok(handle)
    }

    async fn accept(self: Arc<Self>, handle: u32, bound: Arc<Bound>) {
        while let Some(incoming) = bound.endpoint.accept().await {
            let pending = bound.pending.load(Ordering::Relaxed);
            if pending >= UNPROVEN_INBOUND && !incoming.remote_addr_validated() {
                let _ = incoming.retry();
                continue;
            }
            if pending >= PENDING_INBOUND {
                incoming.refuse();
                continue;
            }
            bound.pending.fetch_add(1, Ordering::Relaxed);
            let (core, bound) = (self.clone(), bound.clone());
            runtime().spawn(async move {
                // A handshake fails if the peer asks for another protocol or gives up. JavaScript does not need to know.
                if let Ok(accepting) = bound.accept(incoming)
                    && let Ok(connection) = accepting.await
                {
                    core.adopt(Kind::Incoming, handle, core.next_handle(), connection);
                } else {
                    bound.pending.fetch_sub(1, Ordering::Relaxed);
                }
            });
        }
    }

    /// JavaScript has taken an incoming connection.
    pub fn accepted(&self, endpoint: u32) {
        if let Some(bound) = self.endpoint(endpoint) {
            bound.pending.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// `Connected` or `ConnectFailed` follows for the returned handle, unless `cancel` comes first.
    pub fn connect(
        self: &Arc<Self>,
        endpoint: u32,
        id: &[u8],
        addresses: &[String],
        alpn: String,
        limit: Duration,
    ) -> Result<u32> {
        let bound = self.endpoint(endpoint).ok_or_else(|| invalid("no such endpoint"))?;
        let id: [u8; 32] = id.try_into().map_err(|_| invalid("an id has 32 bytes"))?;
        let mut target = EndpointAddr::new(EndpointId::from_bytes(&id).map_err(invalid)?);
        for address in addresses {
            target.addrs.insert(transport_address(address)?);
        }
        let (core, handle) = (self.clone(), self.next_handle());
        // Hold the lock until the attempt is registered, so that the task cannot try to remove it earlier.
        let mut attempts = lock(&self.attempts);
        let task = runtime().spawn(async move {
            let outcome = tokio::time::timeout(limit, bound.connect(target, &alpn)).await;
            lock(&core.attempts).remove(&handle);
            match outcome {
                Ok(Ok(connection)) => core.adopt(Kind::Connected, handle, handle, connection),
                Ok(Err(error)) => core.queue.push(Kind::ConnectFailed, handle, connect_code(&error), chain(&error)),
                Err(_) => core.queue.push(Kind::ConnectFailed, handle, 1, Bytes::new()),
            }
        });
        attempts.insert(handle, task.abort_handle());
        Ok(handle)
    }

    pub fn cancel(&self, attempt: u32) {
        if let Some(task) = lock(&self.attempts).remove(&attempt) {
            task.abort();
        }
    }

    /// Adds or removes a relay or a public address. `Done` follows for the returned handle.
    pub fn change_network(self: &Arc<Self>, endpoint: u32, target: &str, add: bool) -> Result<u32> {
        let endpoint = self.endpoint(endpoint).ok_or_else(|| invalid("no such endpoint"))?.endpoint.clone();
        let target = transport_address(target)?;
        let (core, handle) = (self.clone(), self.next_handle());
        runtime().spawn(async move {
            match target {
                TransportAddr::Relay(url) if add => {
                    endpoint.insert_relay(url.clone(), Arc::new(RelayConfig::new(url, None))).await;
                }
                TransportAddr::Relay(url) => {
                    endpoint.remove_relay(&url).await;
                }
                TransportAddr::Ip(address) if add => endpoint.add_external_addr(address).await,
                TransportAddr::Ip(address) => {
                    endpoint.remove_external_addr(&address).await;
                }
                _ => {}
            }
            core.queue.push(Kind::Done, handle, 0, Bytes::new());
        });
        Ok(handle)
    }

    pub fn home_relay(&self, endpoint: u32) -> Option<String> {
        let bound = self.endpoint(endpoint)?;
        let _guard = runtime().enter();
        bound.endpoint.addr().relay_urls().next().map(ToString::to_string)
    }

    pub fn close_endpoint(self: &Arc<Self>, handle: u32) {
        let bound = lock(&self.endpoints).remove(&handle);
        let core = self.clone();
        runtime().spawn(async move {
            if let Some(bound) = bound {
                bound.endpoint.close().await;
            }
            core.queue.push(Kind::EndpointClosed, handle, 0, Bytes::new());
        });
    }

    pub fn endpoint(&self, handle: u32) -> Option<Arc<Bound>> {
        lock(&self.endpoints).get(&handle).cloned()
    }
}

/// Parses `ip:port` or the URL of a relay.
fn transport_address(text: &str) -> Result<TransportAddr> {
    match SocketAddr::from_str(text) {
        Ok(socket) => Ok(TransportAddr::Ip(socket)),
        Err(_) => RelayUrl::from_str(text).map(TransportAddr::Relay).map_err(invalid),
    }
}

fn builder(secret: &[u8], options: BindOptions) -> Result<Builder> {
    let secret: [u8; 32] = secret.try_into().map_err(|_| invalid("the secret key has 32 bytes"))?;
    let BindOptions { keep_alive_ms, idle_timeout_ms, path_idle_timeout_ms, max_streams, .. } = options;
    let transport = transport_config(keep_alive_ms, idle_timeout_ms, path_idle_timeout_ms, max_streams)?;
    // An endpoint that starts without relays can get some later only if it starts with an empty list.
    let relays = if options.relays { RelayMode::Custom(RelayMap::empty()) } else { RelayMode::Disabled };
    let certificates = options.relay_certificates.iter().map(|der| CertificateDer::from(der.to_vec()));
    let mut builder = Endpoint::builder(presets::Minimal)
        .secret_key(SecretKey::from_bytes(&secret))
        .alpns(options.alpns.into_iter().map(String::into_bytes).collect())
        .relay_mode(relays)
        .ca_tls_config(CaTlsConfig::embedded().with_extra_roots(certificates))
        .transport_config(transport.build())
        .portmapper_config(PortmapperConfig::Disabled)
        .clear_ip_transports();
    for address in &options.bind {
        builder = builder.bind_addr(SocketAddr::from_str(address).map_err(invalid)?).map_err(invalid)?;
    }
    Ok(builder)
}

pub fn transport_config(
    keep_alive_ms: u32,
    idle_timeout_ms: u32,
    path_idle_timeout_ms: u32,
    max_streams: u32,
) -> Result<QuicTransportConfigBuilder> {
    let millis = |ms: u32| Duration::from_millis(ms.into());
    // Fewer acknowledgements (`ack_frequency_config`) would save a tenth of the time of a request. They stay off because noq 1.6.0 writes
    // the ACK_FREQUENCY frame without checking for room in the packet, and can then panic.
    Ok(QuicTransportConfig::builder()
        .max_idle_timeout(Some(millis(idle_timeout_ms).try_into().map_err(invalid)?))
        .default_path_max_idle_timeout(millis(path_idle_timeout_ms))
        .keep_alive_interval(millis(keep_alive_ms))
        .default_path_keep_alive_interval(millis(keep_alive_ms))
        .max_concurrent_bidi_streams(max_streams.into())
        .max_concurrent_uni_streams(max_streams.into())
        .stream_receive_window(VarInt::from_u32(STREAM_WINDOW))
        .receive_window(VarInt::from_u32(WINDOW)))
}
