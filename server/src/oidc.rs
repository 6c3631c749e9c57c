//! The OpenID Connect client: the authorization code flow with PKCE.
//!
//! It keeps no state. The provider's metadata and keys are fetched for each step, so rotated keys
//! and a provider that was down need no special handling.

mod claims;
mod transport;

use claims::{Claims, CustomClaims, CustomIdToken};
use core_services::auth::ProviderUser;
use engine::Engine;
use openidconnect::core::{
    CoreAuthPrompt, CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreGenderClaim,
    CoreProviderMetadata, CoreTokenResponse,
};
use openidconnect::url::Url;
use openidconnect::{
    AccessToken, AuthType, AuthorizationCode, ClientId, ClientSecret, CsrfToken, DiscoveryError,
    EndpointMaybeSet, EndpointNotSet, EndpointSet, IssuerUrl, Nonce, OAuth2TokenResponse,
    PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, Scope, SubjectIdentifier, TokenResponse,
    UserInfoClaims, UserInfoError,
};
use serde::{Deserialize, Serialize};
use service_types::sign_in::{SSO_PATH, SsoFailure};
use sources::config::{ConfigError, OidcConfig};
use std::error::Error;
use std::sync::Arc;
use transport::Transport;

const NO_SIGNING_KEY: &str =
    "the provider publishes no signing key; select one in its settings for this application";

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
        let metadata = CoreProviderMetadata::discover_async(issuer, &self.transport).await;
        let metadata = metadata.map_err(|error| match error {
            DiscoveryError::Parse(error) if error.to_string().contains("missing field `keys`") => {
                BoxError::from(NO_SIGNING_KEY)
            }
            error => error.into(),
        })?;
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
        if let Some(url) = client.user_info_url()
            && (lacks_groups || !claims.contains("name"))
        {
            match self.fetch_user_info(client, tokens.access_token(), &subject).await {
                Ok(user_info) => claims.add(&user_info)?,
                Err(error) => {
                    let causes = format!("{}: {}", url.as_str(), join_causes(&error));
                    if lacks_groups {
                        let problem = "the ID token has no groups, and the userinfo request failed";
                        return Err(format!("{problem}: {causes}").into());
                    }
                    tracing::warn!(causes, "the userinfo request failed; using the ID token alone");
                }
            }
        }
        Ok((subject, claims))
    }

    async fn fetch_user_info(
        &self,
        client: &Client,
        token: &AccessToken,
        subject: &SubjectIdentifier,
    ) -> Result<UserInfoClaims<CustomClaims, CoreGenderClaim>, BoxError> {
        let request = client.user_info(token.clone(), Some(subject.clone()))?;
        request.request_async(&self.transport).await.map_err(|error| match error {
            UserInfoError::Response(status, ..) if !status.is_success() => {
                format!("HTTP status {status}").into()
            }
            error => error.into(),
        })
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
    let verifier = client.id_token_verifier().set_other_audience_verifier_fn(|_| true);
    let verified = token.claims(&verifier, nonce)?;
    // Zitadel adds its project as an audience. `azp` says which of them the token was issued to.
    let id = client.client_id();
    let has_others = verified.audiences().iter().any(|audience| audience.as_str() != id.as_str());
    if has_others && verified.authorized_party() != Some(id) {
        return Err("the ID token has other audiences, and its azp claim is not client_id".into());
    }
    let mut claims = Claims::default();
    claims.add(verified)?;
    Ok((verified.subject().clone(), claims))
}

/// Logs an error's causes for the operator. The visitor sees only `failure`.
fn log_as(failure: SsoFailure) -> impl Fn(BoxError) -> SsoFailure {
    move |error| {
        tracing::warn!(causes = join_causes(&error), "single sign-on failed");
        failure
    }
}

fn join_causes(error: &BoxError) -> String {
    let first: &dyn Error = &**error;
    let chain = std::iter::successors(Some(first), |&error| error.source());
    chain.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
