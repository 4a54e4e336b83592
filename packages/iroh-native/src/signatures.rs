//! Ed25519 signatures, in less than half the time of `node:crypto`. Both implementations accept the same signatures.

use ed25519_dalek::{Signature, Signer, Verifier};
use napi::bindgen_prelude::{Result, Uint8Array};
use napi_derive::napi;

use crate::endpoints::invalid;

#[napi]
pub struct SigningKey(ed25519_dalek::SigningKey);

#[napi]
impl SigningKey {
    #[napi(constructor, catch_unwind)]
    pub fn new(secret: &[u8]) -> Result<Self> {
        Ok(Self(ed25519_dalek::SigningKey::from_bytes(secret.try_into().map_err(invalid)?)))
    }

    /// `signature` has 64 bytes.
    #[napi(catch_unwind)]
    pub fn sign(&self, message: &[u8], mut signature: Uint8Array) -> Result<()> {
        // SAFETY: JavaScript runs on this thread, so it cannot touch the array during the call.
        let place: &mut [u8; 64] = unsafe { signature.as_mut() }.try_into().map_err(invalid)?;
        *place = self.0.sign(message).to_bytes();
        Ok(())
    }
}

#[napi]
pub struct VerifyingKey(ed25519_dalek::VerifyingKey);

#[napi]
impl VerifyingKey {
    #[napi(constructor, catch_unwind)]
    pub fn new(id: &[u8]) -> Result<Self> {
        let bytes = id.try_into().map_err(invalid)?;
        let key = ed25519_dalek::VerifyingKey::from_bytes(bytes).map_err(invalid)?;
        // Anybody can forge signatures for a weak key.
        if key.is_weak() {
            return Err(invalid("a key of small order"));
        }
        Ok(Self(key))
    }

    #[napi(catch_unwind)]
    pub fn verify(&self, message: &[u8], signature: &[u8]) -> Result<bool> {
        Ok(Signature::from_slice(signature).is_ok_and(|signature| self.0.verify(message, &signature).is_ok()))
    }
}
