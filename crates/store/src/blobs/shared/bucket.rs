//! Chunks in S3-compatible storage, as `<prefix>/<upload>/<index>`.

use super::ChunkStore;
use crate::StoreError;
use crate::blobs::BlobError;
use async_trait::async_trait;
use futures::TryStreamExt;
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt, RetryConfig};
use std::time::Duration;
use std::{fmt, io};
use url::Url;

const RETRIES: usize = 3;
const RETRY_TIMEOUT: Duration = Duration::from_secs(10);

/// A bucket and the credentials for it. Formatting it shows only its URL.
#[derive(Clone)]
pub struct S3Config {
    url: String,
    prefix: Path,
    client: AmazonS3,
}

impl S3Config {
    /// Parses `s3://bucket/prefix`, and looks up the standard `AWS_…` variables with `variable`.
    ///
    /// The access key and its secret are required, so the client never asks an instance metadata
    /// service for credentials.
    pub fn new(url: &str, variable: impl Fn(&str) -> Option<String>) -> Result<Self, StoreError> {
        let invalid = |why: String| StoreError::invalid("use the evidence store", why);
        let (bucket, prefix) = parse_url(url)
            .ok_or_else(|| invalid("its URL must look like s3://bucket/prefix".to_owned()))?;
        let client = build_client(bucket, &variable).map_err(invalid)?;
        Ok(Self { url: format!("s3://{bucket}/{prefix}"), prefix, client })
    }

    fn folder(&self, upload: &str) -> Path {
        self.prefix.clone().join(upload)
    }

    fn object(&self, upload: &str, index: u32) -> Path {
        self.folder(upload).join(format!("{index:06}"))
    }

    pub(super) fn failed(&self, attempted: &'static str, error: object_store::Error) -> BlobError {
        BlobError::Io { attempted, path: self.url.clone().into(), source: io::Error::other(error) }
    }
}

fn parse_url(url: &str) -> Option<(&str, Path)> {
    let rest = url.strip_prefix("s3://").filter(|rest| !rest.contains(['?', '#']))?;
    let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
    let is_name =
        bucket.chars().all(|letter| letter.is_ascii_alphanumeric() || ".-_".contains(letter));
    (is_name && !bucket.is_empty()).then_some((bucket, Path::parse(prefix).ok()?))
}

fn build_client(
    bucket: &str,
    variable: &dyn Fn(&str) -> Option<String>,
) -> Result<AmazonS3, String> {
    // The client panics on values that do not fit in a header.
    let optional = |name: &str| match variable(name).as_deref().map(str::trim) {
        None | Some("") => Ok(None),
        Some(value) if value.bytes().all(|byte| byte.is_ascii_graphic()) => {
            Ok(Some(value.to_owned()))
        }
        Some(_) => Err(format!("{name} contains a space or a special character")),
    };
    let required = |name: &str| optional(name)?.ok_or_else(|| format!("{name} is not set"));
    let retry = RetryConfig {
        max_retries: RETRIES,
        retry_timeout: RETRY_TIMEOUT,
        ..RetryConfig::default()
    };
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(bucket)
        .with_access_key_id(required("AWS_ACCESS_KEY_ID")?)
        .with_secret_access_key(required("AWS_SECRET_ACCESS_KEY")?)
        // Not every S3-compatible service has it.
        .with_disable_bulk_delete(true)
        .with_retry(retry);
    if let Some(token) = optional("AWS_SESSION_TOKEN")? {
        builder = builder.with_token(token);
    }
    if let Some(region) = optional("AWS_REGION")?.or(optional("AWS_DEFAULT_REGION")?) {
        builder = builder.with_region(region);
    }
    if let Some(endpoint) = optional("AWS_ENDPOINT_URL_S3")?.or(optional("AWS_ENDPOINT_URL")?) {
        let endpoint = Url::parse(&endpoint)
            .ok()
            .filter(|url| matches!(url.scheme(), "http" | "https") && url.password().is_none())
            .ok_or("AWS_ENDPOINT_URL must be an HTTP or HTTPS URL without credentials")?;
        builder = builder
            .with_allow_http(endpoint.scheme() == "http")
            .with_endpoint(endpoint.as_str().trim_end_matches('/'));
    }
    crate::tls::install_provider();
    builder.build().map_err(|error| error.to_string())
}

impl fmt::Display for S3Config {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.url)
    }
}

impl fmt::Debug for S3Config {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "S3Config({self})")
    }
}

#[async_trait]
impl ChunkStore for S3Config {
    async fn put(&self, upload: &str, index: u32, bytes: Vec<u8>) -> Result<(), BlobError> {
        let written = self.client.put(&self.object(upload, index), bytes.into()).await;
        written.map(drop).map_err(|error| self.failed("write to", error))
    }

    async fn get(&self, upload: &str, index: u32) -> Result<Option<Vec<u8>>, BlobError> {
        let read = async { self.client.get(&self.object(upload, index)).await?.bytes().await };
        match read.await {
            Ok(bytes) => Ok(Some(bytes.into())),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(self.failed("read from", error)),
        }
    }

    async fn delete_all(&self, upload: &str) -> Result<(), BlobError> {
        let objects = self.client.list(Some(&self.folder(upload))).map_ok(|found| found.location);
        let deleted = self.client.delete_stream(Box::pin(objects)).try_collect::<Vec<_>>().await;
        deleted.map(drop).map_err(|error| self.failed("delete from", error))
    }
}
