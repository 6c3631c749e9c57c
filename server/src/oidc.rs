//! The OpenID Connect client: the authorization code flow with PKCE.
//!
//! It keeps no state. The provider's metadata and keys are fetched for each step, so rotated keys
//! and a provider that was down need no special handling.

mod claims;
mod transport;

use api::sign_in::{SSO_PATH, SsoFailure};
use claims::{Claims, CustomClaims, CustomIdToken};
use engine::Engine;
use engine::auth::ProviderUser;
use openidconnect::core::{
    CoreAuthPrompt, CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreGenderClaim,
    CoreProviderMetadata, CoreTokenResponse,
};
use openidconnect::url::Url;
use openidconnect::{
    AuthType, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet,
    EndpointNotSet, EndpointSet, IssuerUrl, Nonce, OAuth2TokenResponse, PkceCodeChallenge,
    PkceCodeVerifier, RedirectUrl, Scope, SubjectIdentifier, TokenResponse, UserInfoClaims,
};
use serde::{Deserialize, Serialize};
use sources::config::{ConfigError, OidcConfig};
use std::error::Error;
use std::sync::Arc;
use transport::Transport;

type BoxError = Box<dyn Error + Send + Sync>;
type Client = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

pub(crate) struct Provider {
    config: OidcConfig,
    redirect_url: String,
    transport: Transport,
}

/// The secrets that tie the provider's response to one request.
#[derive(Serialize, Deserialize)]
pub(crate) struct Proof {
    nonce: Nonce,
    verifier: PkceCodeVerifier,
}

impl Provider {
    /// `None` if single sign-on is not configured. Does not contact the provider.
    pub(crate) fn from_engine(engine: &Engine) -> Result<Option<Arc<Self>>, ConfigError> {
        let Some(config) = engine.auth.oidc() else { return Ok(None) };
        Ok(Some(Arc::new(Self {
            config: config.clone(),
            redirect_url: format!("{}{SSO_PATH}/callback", engine.public_url),
            transport: Transport::new(config)?,
        })))
    }

    /// Returns the URL of the provider's sign-in page and the `state` parameter in it.
    pub(crate) async fn begin(
        &self,
        force_login: bool,
    ) -> Result<(Url, CsrfToken, Proof), SsoFailure> {
        let client = self.discover().await.map_err(log_as(SsoFailure::UNAVAILABLE))?;
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let scopes = self.config.scopes.iter().filter(|scope| *scope != "openid");
        let flow = CoreAuthenticationFlow::AuthorizationCode;
        let mut request = client
            .authorize_url(flow, CsrfToken::new_random, Nonce::new_random)
            .add_scopes(scopes.cloned().map(Scope::new))
            .set_pkce_challenge(challenge);
        if force_login {
            request = request.add_prompt(CoreAuthPrompt::Login);
        }
        let (url, state, nonce) = request.url();
        Ok((url, state, Proof { nonce, verifier }))
    }

    /// Redeems an authorization code.
    pub(crate) async fn finish(
        &self,
        code: String,
        proof: Proof,
    ) -> Result<ProviderUser, SsoFailure> {
        let client = self.discover().await.map_err(log_as(SsoFailure::UNAVAILABLE))?;
        let fetched = self.fetch_claims(&client, code, proof).await;
        let (subject, claims) = fetched.map_err(log_as(SsoFailure::INCOMPLETE))?;
        let groups = match claims.read_groups(&self.config.groups_claim) {
            Err(_) if !self.config.uses_groups() => Vec::new(),
            groups => groups?,
        };
        let issuer = self.config.issuer.clone();
        Ok(ProviderUser { issuer, subject: subject.into(), names: claims.list_names(), groups })
    }

    async fn discover(&self) -> Result<Client, BoxError> {
        let issuer = IssuerUrl::new(self.config.issuer.clone())?;
        let metadata = CoreProviderMetadata::discover_async(issuer, &self.transport).await?;
        let supports_basic = metadata
            .token_endpoint_auth_methods_supported()
            .is_none_or(|methods| methods.contains(&CoreClientAuthMethod::ClientSecretBasic));
        let auth_type = if supports_basic { AuthType::BasicAuth } else { AuthType::RequestBody };
        let id = ClientId::new(self.config.client_id.clone());
        let secret = self.config.client_secret.as_ref();
        let secret = secret.map(|secret| ClientSecret::new(secret.reveal().to_owned()));
        Ok(Client::from_provider_metadata(metadata, id, secret)
            .set_auth_type(auth_type)
            .set_redirect_uri(RedirectUrl::new(self.redirect_url.clone())?))
    }

    /// Uses the userinfo endpoint only for claims that the ID token lacks.
    async fn fetch_claims(
        &self,
        client: &Client,
        code: String,
        proof: Proof,
    ) -> Result<(SubjectIdentifier, Claims), BoxError> {
        let exchange = client.exchange_code(AuthorizationCode::new(code))?;
        let tokens =
            exchange.set_pkce_verifier(proof.verifier).request_async(&self.transport).await?;
        let (subject, mut claims) = verify_id_token(client, &tokens, &proof.nonce)?;
        let lacks_groups = self.config.uses_groups() && !claims.contains(&self.config.groups_claim);
        if (lacks_groups || !claims.contains("name")) && client.user_info_url().is_some() {
            let request = client.user_info(tokens.access_token().clone(), Some(subject.clone()))?;
            let user_info: UserInfoClaims<CustomClaims, CoreGenderClaim> =
                request.request_async(&self.transport).await?;
            claims.add(&user_info)?;
        }
        Ok((subject, claims))
    }
}

/// Checks the signature, issuer, audience, expiry and nonce.
fn verify_id_token(
    client: &Client,
    tokens: &CoreTokenResponse,
    nonce: &Nonce,
) -> Result<(SubjectIdentifier, Claims), BoxError> {
    // Parsed again, because the library's standard token type discards custom claims.
    let token: CustomIdToken =
        tokens.id_token().ok_or("the response has no ID token")?.to_string().parse()?;
    let verified = token.claims(&client.id_token_verifier(), nonce)?;
    let mut claims = Claims::default();
    claims.add(verified)?;
    Ok((verified.subject().clone(), claims))
}

/// Logs an error's causes for the operator. The visitor sees only `failure`.
fn log_as(failure: SsoFailure) -> impl Fn(BoxError) -> SsoFailure {
    move |error| {
        let first: &dyn Error = &*error;
        let chain = std::iter::successors(Some(first), |&error| error.source());
        let causes = chain.map(ToString::to_string).collect::<Vec<_>>().join(": ");
        tracing::warn!(causes, "single sign-on failed");
        failure
    }
}
