//! Builds a source's HTTP client: trusted certificates, client certificate and proxy.

use super::CONNECT_TIMEOUT;
use crate::config::options::{ClientIdentity, SourceOptions};
use crate::config::{ConfigError, Live};
use reqwest::header::{ACCEPT_ENCODING, HeaderMap, HeaderValue};
use reqwest::{Client, redirect};
use rustls::ClientConfig;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls_platform_verifier::Verifier;
use std::sync::Arc;
use store::tls::{CaFileVerifier, configure_client};

pub(super) fn build(
    name: &str,
    live: &Live,
    options: &SourceOptions,
) -> Result<Client, ConfigError> {
    let client_error = |source| ConfigError::Client { name: name.to_owned(), source };
    // OpenSearch 2.19.0 never finishes its response if it is offered Zstandard.
    let encodings = HeaderMap::from_iter([(ACCEPT_ENCODING, HeaderValue::from_static("gzip,br"))]);
    let mut builder = Client::builder()
        .default_headers(encodings)
        .user_agent(concat!("inquest/", env!("CARGO_PKG_VERSION")))
        .no_proxy()
        .redirect(redirect::Policy::none())
        .connect_timeout(CONNECT_TIMEOUT);
    if let Some(proxy) = &options.proxy {
        builder = builder.proxy(proxy.build().map_err(client_error)?);
    }
    let mut urls = options.proxy.iter().map(|proxy| &proxy.url).chain([&live.url]);
    builder = if urls.any(|url| url.scheme() == "https") {
        let tls = configure_tls(live.ca_pem.as_deref(), options.identity.as_ref()).map_err(
            |message| ConfigError::Syntax { file: format!("source \"{name}\""), message },
        )?;
        builder.tls_backend_preconfigured(tls)
    } else {
        // Plain HTTP must work on hosts without root certificates.
        builder.tls_certs_only([])
    };
    builder.build().map_err(client_error)
}

fn configure_tls(
    ca_pem: Option<&[u8]>,
    identity: Option<&ClientIdentity>,
) -> Result<ClientConfig, String> {
    let builder = configure_client().map_err(|error| format!("could not set up TLS: {error}"))?;
    let verifier: Arc<dyn ServerCertVerifier> = match ca_pem {
        Some(pem) => Arc::new(
            CaFileVerifier::new(parse_certificates("ca_file", pem)?)
                .ok_or("ca_file contains no valid certificate")?,
        ),
        None => Arc::new(Verifier::new(builder.crypto_provider().clone()).map_err(|error| {
            format!("could not load the system's certificates; set ca_file: {error}")
        })?),
    };
    let builder = builder.dangerous().with_custom_certificate_verifier(verifier);
    let Some(identity) = identity else { return Ok(builder.with_no_client_auth()) };
    // The parser's error is dropped, because it can quote the key.
    let key = PrivateKeyDer::from_pem_slice(&identity.key_pem)
        .map_err(|_| "key_file contains no unencrypted PEM private key")?;
    builder
        .with_client_auth_cert(parse_certificates("cert_file", &identity.cert_pem)?, key)
        .map_err(|error| {
            format!("cert_file must be an X.509 v3 certificate for the key in key_file: {error}")
        })
}

fn parse_certificates(key: &str, pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    certificates
        .ok()
        .filter(|found| !found.is_empty())
        .ok_or_else(|| format!("{key} contains no PEM certificate"))
}
