//! Decodes responses with the browser's JSON parser. Deserializing from a parsed object takes half
//! as much wasm code per type as deserializing from text.

/// Codec for the data embedded in a server-rendered page.
pub use leptos_server::codee::string::JsonSerdeWasmCodec as PageJson;
use leptos_server::codee::{Decoder, Encoder};
use serde::Serialize;
use serde::de::DeserializeOwned;
use server_fn::codec::{JsonEncoding, Post};
use server_fn::{ContentType, Decodes, Encodes, Format, FormatType};

/// JSON transferred as text, so that the browser's parser can read it.
pub struct JsonText;

/// The response encoding of server functions.
pub type Text = Post<JsonText>;

impl ContentType for JsonText {
    const CONTENT_TYPE: &'static str = JsonEncoding::CONTENT_TYPE;
}

impl FormatType for JsonText {
    const FORMAT_TYPE: Format = Format::Text;
}

impl<T: Serialize> Encodes<T> for JsonText {
    type Error = serde_json::Error;

    fn encode(output: &T) -> Result<server_fn::Bytes, Self::Error> {
        JsonEncoding::encode(output)
    }
}

impl<T: DeserializeOwned> Decodes<T> for JsonText {
    type Error = String;

    fn decode(bytes: server_fn::Bytes) -> Result<T, Self::Error> {
        from_json(std::str::from_utf8(&bytes).map_err(|error| error.to_string())?)
    }
}

#[cfg(feature = "hydrate")]
pub fn from_json<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    PageJson::decode(text).map_err(|error| format!("{error:?}"))
}

#[cfg(not(feature = "hydrate"))]
pub fn from_json<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|error| error.to_string())
}

/// Like [`PageJson`], but the server, which only writes this data, contains no code to read it.
pub(crate) struct EmbeddedJson;

impl<T: Serialize> Encoder<T> for EmbeddedJson {
    type Error = serde_json::Error;
    type Encoded = String;

    fn encode(value: &T) -> Result<String, Self::Error> {
        PageJson::encode(value)
    }
}

impl<T: DeserializeOwned> Decoder<T> for EmbeddedJson {
    type Error = String;
    type Encoded = str;

    fn decode(text: &str) -> Result<T, String> {
        if cfg!(feature = "hydrate") { from_json(text) } else { Err("not in a browser".to_owned()) }
    }
}
