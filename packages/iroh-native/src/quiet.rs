//! Quiet connections are for metered uplinks. They send keep-alives rarely, and do not probe for larger packets.
//! Their protocol selects these settings at both ends, because QUIC fixes them during the handshake.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use iroh::Endpoint;
use iroh::endpoint::{ConnectOptions, Incoming, QuicTransportConfig, ServerConfig};
use napi::bindgen_prelude::Result;

use crate::QuietOptions;
use crate::endpoints::transport_config;

pub struct Quiet {
    alpn: String,
    transport: QuicTransportConfig,
    is_accepted: AtomicBool,
}

impl Quiet {
    pub fn new(options: &QuietOptions, accepted: &[String]) -> Result<Self> {
        let QuietOptions { alpn, keep_alive_ms, idle_timeout_ms, max_streams } = options;
        let transport = transport_config(*keep_alive_ms, *idle_timeout_ms, *idle_timeout_ms, *max_streams)?;
        Ok(Self {
            alpn: alpn.clone(),
            transport: transport.mtu_discovery_config(None).build(),
            is_accepted: AtomicBool::new(accepted.contains(alpn)),
        })
    }

    pub fn set_accepted(&self, alpns: &[String]) {
        self.is_accepted.store(alpns.contains(&self.alpn), Ordering::Relaxed);
    }

    /// Returns None if the dial is for another protocol.
    pub fn for_dial(&self, alpn: &str) -> Option<ConnectOptions> {
        (alpn == self.alpn).then(|| ConnectOptions::new().with_transport_config(self.transport.clone()))
    }

    /// Returns None if the peer asks for another protocol, or if the endpoint does not accept quiet connections.
    pub fn for_incoming(&self, endpoint: &Endpoint, incoming: &Incoming) -> Option<Arc<ServerConfig>> {
        if !self.is_accepted.load(Ordering::Relaxed) {
            return None;
        }
        let asked = incoming.decrypt()?.alpns()?.next()?.ok()?;
        (asked == self.alpn).then(|| {
            let builder = endpoint.create_server_config_builder(vec![asked.to_vec()]);
            Arc::new(builder.set_transport_config(self.transport.clone()).build())
        })
    }
}
