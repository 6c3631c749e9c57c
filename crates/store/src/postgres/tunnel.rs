//! Encrypts database connections that must trust only `sslrootcert`.
//!
//! sqlx adds that file to the system's authorities and accepts no other verifier. It therefore
//! connects in plain text to a Unix socket in a private folder, and this module does the TLS.

use super::connection::{CONNECT_TIMEOUT, CertificateFiles};
use crate::StoreError;
use crate::tls::{CaFileVerifier, configure_client};
use rustls::ClientConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use std::error::Error;
use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpStream, UnixListener, UnixStream};
use tokio::task::AbortHandle;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

type BoxError = Box<dyn Error + Send + Sync>;

/// The protocol's `SSLRequest`: its length, then the code 1234.5679.
const SSL_REQUEST: [u8; 8] = [0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f];
/// The SQLSTATE of a failure in the tunnel: the client could not establish the connection.
pub(super) const FAILURE_CODE: &str = "08001";
/// The pause after a failed `accept`, which usually means that no file descriptor is free.
const ACCEPT_DELAY: Duration = Duration::from_millis(100);

/// Accepts connections until it is dropped. Those that are open continue.
pub(super) struct Tunnel {
    accepting: AbortHandle,
    _folder: TempDir,
}

impl Tunnel {
    /// Returns the options to connect with, and the tunnel that they lead through, if one is needed.
    pub(super) fn open_if_needed(
        options: PgConnectOptions,
    ) -> Result<(PgConnectOptions, Option<Self>), StoreError> {
        let Some(server) = Server::from_options(&options) else { return Ok((options, None)) };
        let failed = |source| StoreError::Folder {
            attempted: "create a socket for the database connection in",
            path: std::env::temp_dir(),
            source,
        };
        let mut builder = tempfile::Builder::new();
        builder.prefix("inquest-").permissions(Permissions::from_mode(0o700));
        let folder = builder.tempdir().map_err(failed)?;
        let path = folder.path().join(format!(".s.PGSQL.{}", server.port));
        let listener = UnixListener::bind(path).map_err(failed)?;
        let accepting = tokio::spawn(accept(listener, Arc::new(server))).abort_handle();
        let options = options.socket(folder.path()).ssl_mode(PgSslMode::Disable);
        Ok((options, Some(Self { accepting, _folder: folder })))
    }
}

impl Drop for Tunnel {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

async fn accept(listener: UnixListener, server: Arc<Server>) {
    loop {
        let Ok((mut client, _)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_DELAY).await;
            continue;
        };
        let server = Arc::clone(&server);
        tokio::spawn(async move {
            if let Err(error) = forward(&mut client, &server).await {
                // Fails only if the client has given up.
                let _ = report(&mut client, &error.to_string()).await;
            }
        });
    }
}

/// Runs until either side closes. Fails only before anything has been passed to the client.
async fn forward(client: &mut UnixStream, server: &Server) -> Result<(), BoxError> {
    let stream = tokio::time::timeout(CONNECT_TIMEOUT, server.connect()).await??;
    let (from_server, mut to_server) = tokio::io::split(stream);
    let (mut from_client, mut to_client) = client.split();
    let responses = async {
        let mut from_server = BufReader::new(from_server);
        // In TLS 1.3, a client certificate is rejected after the handshake.
        from_server.fill_buf().await?;
        let _ = tokio::io::copy_buf(&mut from_server, &mut to_client).await;
        Ok::<(), BoxError>(())
    };
    tokio::select! {
        result = responses => result,
        _ = tokio::io::copy(&mut from_client, &mut to_server) => Ok(()),
    }
}

/// Sends an `ErrorResponse`, and waits for the client to close so that the message is not lost.
async fn report(client: &mut UnixStream, message: &str) -> io::Result<()> {
    let fields = format!("SFATAL\0VFATAL\0C{FAILURE_CODE}\0M{}\0\0", message.replace('\0', ""));
    let length = u32::try_from(fields.len() + 4).map_err(io::Error::other)?;
    client.write_all(&[b"E".as_slice(), &length.to_be_bytes(), fields.as_bytes()].concat()).await?;
    tokio::io::copy(client, &mut tokio::io::sink()).await.map(drop)
}

/// The database server and how to verify it.
struct Server {
    host: String,
    port: u16,
    checks_name: bool,
    root: String,
    certificate: Option<String>,
    key: Option<String>,
}

impl Server {
    fn from_options(options: &PgConnectOptions) -> Option<Self> {
        let checks_name = match options.get_ssl_mode() {
            PgSslMode::VerifyFull => true,
            PgSslMode::VerifyCa => false,
            _ => return None,
        };
        if options.get_socket().is_some() || options.get_host().starts_with('/') {
            return None;
        }
        let CertificateFiles { root, certificate, key } = CertificateFiles::from_options(options);
        let host = options.get_host().trim_matches(['[', ']']).to_owned();
        Some(Self { host, port: options.get_port(), checks_name, root: root?, certificate, key })
    }

    async fn connect(&self) -> Result<TlsStream<TcpStream>, BoxError> {
        let connector = TlsConnector::from(Arc::new(self.configure_tls().await?));
        let name = ServerName::try_from(self.host.clone())?;
        let mut stream = TcpStream::connect((self.host.as_str(), self.port)).await?;
        stream.set_nodelay(true)?;
        stream.write_all(&SSL_REQUEST).await?;
        if stream.read_u8().await? != b'S' {
            return Err("server does not support TLS".into());
        }
        Ok(connector.connect(name, stream).await?)
    }

    /// Reads the files for each connection, so that renewed certificates need no restart.
    async fn configure_tls(&self) -> Result<ClientConfig, BoxError> {
        let verifier = CaFileVerifier::new(read_certificates(&self.root).await?)
            .ok_or_else(|| format!("{} contains no valid certificate", self.root))?;
        let verifier = if self.checks_name { verifier } else { verifier.accept_any_name() };
        let builder =
            configure_client()?.dangerous().with_custom_certificate_verifier(Arc::new(verifier));
        match (&self.certificate, &self.key) {
            (None, None) => Ok(builder.with_no_client_auth()),
            (Some(certificate), Some(key)) => {
                // The parser's error is dropped, because it can quote the key.
                let key = PrivateKeyDer::from_pem_slice(&read_pem(key).await?)
                    .map_err(|_| "sslkey contains no unencrypted PEM private key")?;
                Ok(builder.with_client_auth_cert(read_certificates(certificate).await?, key)?)
            }
            _ => Err("sslcert and sslkey must be given together".into()),
        }
    }
}

async fn read_certificates(file: &str) -> Result<Vec<CertificateDer<'static>>, BoxError> {
    let pem = read_pem(file).await?;
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&pem).collect();
    certificates.map_err(|_| format!("{file} contains a damaged PEM certificate").into())
}

/// A variable such as `PGSSLROOTCERT` may hold the PEM text instead of a path.
async fn read_pem(file: &str) -> Result<Vec<u8>, BoxError> {
    if file.trim_start().starts_with("-----BEGIN") {
        return Ok(file.as_bytes().to_vec());
    }
    tokio::fs::read(file).await.map_err(|error| format!("could not read {file}: {error}").into())
}
