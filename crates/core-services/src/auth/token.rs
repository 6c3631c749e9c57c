//! Bearer secrets: 256 random bits as 64 hexadecimal digits.
//!
//! They are looked up by SHA-256. Lookup timing may leak a prefix of a stored hash, which does not
//! help to find the secret.

use sha2::{Digest, Sha256};

/// Generates a secret and the hash to store.
pub(super) fn random() -> Result<(String, [u8; 32]), getrandom::Error> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes)?;
    Ok((hex::encode(bytes), Sha256::digest(bytes).into()))
}

/// Returns `None` if the secret is malformed.
pub(crate) fn sha256_of(secret: &str) -> Option<[u8; 32]> {
    let mut bytes = [0; 32];
    hex::decode_to_slice(secret, &mut bytes).ok()?;
    Some(Sha256::digest(bytes).into())
}
