//! Serde adapters that encode digests as hex and bodies as UTF-8 strings.

use hex::FromHex;
use serde::{Deserialize, Deserializer, Serializer};

fn parse_digest<E: serde::de::Error>(text: String) -> Result<[u8; 32], E> {
    FromHex::from_hex(text)
        .map_err(|error| E::custom(format!("expected 64 hexadecimal digits: {error}")))
}

pub mod digest {
    use super::{Deserialize, Deserializer, Serializer, parse_digest};

    pub fn serialize<S: Serializer>(bytes: &[u8; 32], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex::encode(bytes))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<[u8; 32], D::Error> {
        parse_digest(String::deserialize(deserializer)?)
    }
}

pub mod digest_option {
    use super::{Deserialize, Deserializer, Serializer, parse_digest};
    use serde::Serialize;

    pub fn serialize<S: Serializer>(
        bytes: &Option<[u8; 32]>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        bytes.map(hex::encode).serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<[u8; 32]>, D::Error> {
        Option::<String>::deserialize(deserializer)?.map(parse_digest).transpose()
    }
}

pub mod utf8_option {
    use super::{Deserialize, Deserializer, Serializer};

    pub fn serialize<S: Serializer>(
        body: &Option<Vec<u8>>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match body {
            Some(body) => serializer
                .serialize_some(std::str::from_utf8(body).map_err(serde::ser::Error::custom)?),
            None => serializer.serialize_none(),
        }
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Vec<u8>>, D::Error> {
        Ok(Option::<String>::deserialize(deserializer)?.map(String::into_bytes))
    }
}
