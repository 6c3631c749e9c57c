//! Next steps for database failures whose message does not suggest one.

use std::error::Error;

const REISSUE: &str =
    "Reissue it as described under \"Certificates\" in docs/operate/several-servers.md.";

/// The libraries expose these causes only as text.
pub(super) fn find_hint(error: &dyn Error) -> Option<String> {
    let causes = std::iter::successors(error.source(), |&cause| cause.source());
    let text = causes.map(ToString::to_string).collect::<Vec<_>>().join(": ");
    let mentions = |phrases: &[&str]| phrases.iter().any(|phrase| text.contains(phrase));
    Some(if mentions(&["UnsupportedCertVersion"]) {
        format!("A certificate is X.509 version 1, and Inquest needs version 3. {REISSUE}")
    } else if mentions(&["not valid for name", "NotValidForName"]) {
        format!(
            "The database's certificate must list the URL's host in subjectAltName; \
             its common name does not count. {REISSUE}"
        )
    } else if mentions(&["UnknownIssuer", "CaUsedAsEndEntity"]) {
        "Set sslrootcert to the authority that signed the database's certificate, \
         or to the certificate itself if it is self-signed."
            .to_owned()
    } else if mentions(&["invalid peer certificate"]) {
        format!("The database's certificate is not valid. {REISSUE}")
    } else if mentions(&["connection pooler", "prepared statement \""]) {
        "Inquest cannot use transaction or statement pooling. \
         Connect directly, or set pool_mode = session in PgBouncer."
            .to_owned()
    } else {
        return None;
    })
}
