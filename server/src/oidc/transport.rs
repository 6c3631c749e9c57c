//! Sends the requests of `openidconnect` through reqwest.

use futures::future::BoxFuture;
use openidconnect::{AsyncHttpClient, HttpRequest, HttpResponse};
use reqwest::{Client, redirect};
use rustls::ClientConfig;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use sources::config::{ConfigError, OidcConfig};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use store::tls::{CaFileVerifier, configure_client};

const TIMEOUT: Duration = Duration::from_secs(10);
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

pub(super) struct Transport(Client);

#[derive(Debug, thiserror::Error)]
pub(super) enum TransportError {
    #[error(transparent)]
    Request(#[from] reqwest::Error),
    #[error("the response is larger than {MAX_RESPONSE_BYTES} bytes")]
    TooLarge,
}

impl Transport {
    pub(super) fn new(config: &OidcConfig) -> Result<Self, ConfigError> {
        store::tls::install_provider();
        let mut builder = Client::builder()
            .user_agent(concat!("inquest/", env!("CARGO_PKG_VERSION")))
            // A redirect could pass the client secret on to another host.
            .redirect(redirect::Policy::none())
            // Sign-ins are too rare to be worth the risk of a stale connection.
            .pool_max_idle_per_host(0)
            .timeout(TIMEOUT);
        if let Some(path) = &config.ca_file {
            builder = builder.tls_backend_preconfigured(trust_only(path)?);
        }
        let name = config.issuer.clone();
        builder.build().map(Self).map_err(|source| ConfigError::Client { name, source })
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, TransportError> {
        let mut incoming = self.0.execute(request.try_into()?).await?;
        let mut response = HttpResponse::default();
        *response.status_mut() = incoming.status();
        response.headers_mut().clone_from(incoming.headers());
        while let Some(chunk) = incoming.chunk().await? {
            if response.body().len() + chunk.len() > MAX_RESPONSE_BYTES {
                return Err(TransportError::TooLarge);
            }
            response.body_mut().extend_from_slice(&chunk);
        }
        Ok(response)
    }
}

impl<'c> AsyncHttpClient<'c> for Transport {
    type Error = TransportError;
    type Future = BoxFuture<'c, Result<HttpResponse, TransportError>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(self.send(request))
    }
}

fn trust_only(ca_file: &Path) -> Result<ClientConfig, ConfigError> {
    let pem = std::fs::read(ca_file)
        .map_err(|source| ConfigError::Unreadable { path: ca_file.to_owned(), source })?;
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&pem).collect();
    let refuse = |cause: &str| ConfigError::Syntax {
        file: ca_file.display().to_string(),
        message: format!("[sign_in.oidc] ca_file {cause}"),
    };
    let verifier = certificates.ok().and_then(CaFileVerifier::new);
    let verifier = verifier.ok_or_else(|| refuse("contains no valid PEM certificate"))?;
    let builder = configure_client()
        .map_err(|error| refuse(&format!("cannot be used: {error}")))?
        .dangerous();
    Ok(builder.with_custom_certificate_verifier(Arc::new(verifier)).with_no_client_auth())
}
