//! Why a query failed.

use evidence::reading::Reading;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    Credentials,
    KeyFile,
    HostKey,
    Tls,
    Proxy,
    Ownership,
    Redirected,
    NoRepository,
    Unreachable,
    Fetching,
    Restricted,
    Mirror,
    UnknownRevision,
    UnknownPath,
    UnknownLine,
    Binary,
    Memory,
    Git,
}

/// The stored code, the summary and the hint. Summaries are logged, so they quote nothing.
const CAUSES: [(Cause, &str, &str, &str); 18] = [
    (
        Cause::Credentials,
        "unauthorized",
        "the remote did not accept the credentials",
        "Check the source's password, token or key, and that it may read the repository. A key file \
         must not have a passphrase.",
    ),
    (
        Cause::KeyFile,
        "key_file",
        "ssh could not use the key file",
        "It must be a private key that only the server's user can read (chmod 600).",
    ),
    (
        Cause::HostKey,
        "host_key",
        "the remote's SSH host key is unknown or has changed",
        "Verify the key, and add it to the source's known_hosts_file, or else to ~/.ssh/known_hosts.",
    ),
    (
        Cause::Tls,
        "tls",
        "the TLS connection to the remote failed",
        "Check the remote's certificate and the source's ca_file.",
    ),
    (
        Cause::Proxy,
        "proxy",
        "the connection through the proxy failed",
        "Check the source's proxy.url and proxy.basic, and that the proxy allows the remote.",
    ),
    (
        Cause::Ownership,
        "ownership",
        "the repository belongs to another user, so git refuses to read it",
        "Give it to the server's user, or configure a bundle or a URL instead.",
    ),
    (
        Cause::Redirected,
        "redirected",
        "the remote sent a redirect, which was not followed",
        "Configure the repository's clone URL, which usually ends in .git.",
    ),
    (
        Cause::NoRepository,
        "no_repository",
        "there is no repository at the source's URL",
        "Check the URL. Some hosts also say this if the credentials lack access.",
    ),
    (
        Cause::Unreachable,
        "unreachable",
        "the remote could not be reached",
        "Check the source's URL, and that this server can connect to it.",
    ),
    (
        Cause::Fetching,
        "fetching",
        "the repository is still being fetched",
        "The fetch continues. Run the query again when it has finished.",
    ),
    (
        Cause::Restricted,
        "restricted",
        "the source was paused or marked as stressed",
        "Run the query again when the source accepts it.",
    ),
    (
        Cause::Mirror,
        "mirror",
        "the mirror could not be updated",
        "Check the data folder's space and permissions. It is safe to delete its sources folder.",
    ),
    (
        Cause::UnknownRevision,
        "unknown_revision",
        "the revision was not found",
        "Check the name, and that it has been pushed. Paths go after --. \
         If a release has no tag, run log alone over the time of its deploy.",
    ),
    (
        Cause::UnknownPath,
        "unknown_path",
        "the path was not found",
        "Give the path from the repository's root. show COMMIT:FOLDER lists a folder.",
    ),
    (
        Cause::UnknownLine,
        "unknown_line",
        "the file has no such line",
        "Check that this is the revision that the line number comes from.",
    ),
    (
        Cause::Binary,
        "binary",
        "the file is binary",
        "Only text can be shown. log HEAD -- PATH lists the file's commits.",
    ),
    (
        Cause::Memory,
        "memory_limit",
        "the files or the history are too large for git's memory limit",
        "Name fewer commits, or add paths after --. A very large file cannot be compared or blamed.",
    ),
    (Cause::Git, "source_error", "git reported an error", "Correct the query."),
];

/// Phrases in the messages of git, curl and ssh. The first match decides.
const REMOTE_MESSAGES: [(Cause, &[&str]); 10] = [
    (Cause::Ownership, &["dubious ownership", "unsafe repository"]),
    (Cause::Proxy, &["resolve proxy", "from proxy after", "CONNECT tunnel", "error: 407"]),
    (Cause::KeyFile, &["Load key \""]),
    (
        Cause::Credentials,
        &["could not read Username", "Authentication failed", "Permission denied (", "error: 403"],
    ),
    (Cause::HostKey, &["Host key verification failed"]),
    // These go on to name the host, which may contain any word.
    (Cause::Unreachable, &["resolve host", "Failed to connect", "ssh: ", "Connection closed by"]),
    (Cause::Tls, &["certificate", "SSL", "gnutls"]),
    (Cause::Redirected, &["returned error: 30"]),
    (Cause::NoRepository, &["not found", "does not appear to be a git repository"]),
    (
        Cause::Unreachable,
        &["unable to access", "Could not read from remote", "hung up", "too slow"],
    ),
];

/// Git cannot prompt for a password here, and reads no configuration that could hold an exception.
const MISLEADING: [&str; 3] = ["terminal prompts", "To add an exception", "safe.directory"];

#[derive(Clone, Debug)]
pub(super) struct Problem {
    pub cause: Cause,
    pub detail: String,
}

impl Cause {
    pub fn with(self, detail: impl ToString) -> Problem {
        Problem { cause: self, detail: detail.to_string() }
    }

    pub fn code(self) -> &'static str {
        CAUSES.iter().find(|(cause, ..)| *cause == self).map_or("", |(_, code, ..)| code)
    }
}

impl Problem {
    /// Classifies the message of a command that contacted the remote.
    pub(crate) fn from_remote(message: &str, address: &str) -> Self {
        let wording = remove_names(message, address);
        let mentions = |phrases: &[&str]| phrases.iter().any(|phrase| wording.contains(phrase));
        let found = REMOTE_MESSAGES.iter().find(|(_, phrases)| mentions(phrases));
        let is_useful =
            |line: &&str| !line.is_empty() && !MISLEADING.iter().any(|it| line.contains(it));
        let lines: Vec<&str> = message.lines().filter(is_useful).collect();
        found.map_or(Cause::Mirror, |(cause, _)| *cause).with(lines.join("\n"))
    }
}

/// Drops what git did not word itself: the address, quoted names, lists of refs and the remote's text.
fn remove_names(message: &str, address: &str) -> String {
    let message = message.replace(&format!("'{}", address.trim_end_matches('/')), "'");
    let own = message.lines().filter(|line| !line.starts_with("remote:") && !line.starts_with(' '));
    own.flat_map(|line| line.split('\'').step_by(2)).collect::<Vec<_>>().join("\n")
}

/// The reading of a stored failure.
pub(super) fn explain(code: &str, detail: &str) -> Reading {
    let found = CAUSES.iter().find(|(_, own, ..)| *own == code);
    let (summary, hint) = found.map_or(("the query failed", ""), |(.., what, hint)| (*what, *hint));
    Reading::failed(code, summary, detail.trim(), hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages are from OpenSSH 9.2.
    #[test]
    fn the_failures_of_ssh_are_told_apart() {
        let denied = "git@host: Permission denied (publickey).";
        for (message, cause) in [
            (denied, Cause::Credentials),
            (&format!("Load key \"key\": bad permissions\n\n{denied}"), Cause::KeyFile),
            ("Host key verification failed.", Cause::HostKey),
            ("ssh: connect to host host port 22: Connection refused", Cause::Unreachable),
            (
                "ssh: Could not resolve hostname certificates: Name or service not known",
                Cause::Unreachable,
            ),
            ("fatal: 'a' does not appear to be a git repository", Cause::NoRepository),
        ] {
            let printed = format!("{message}\n\nfatal: Could not read from remote repository.");
            let problem = Problem::from_remote(&printed, "git@host:a");
            assert_eq!((problem.cause, problem.detail.contains("\n\n")), (cause, false));
        }
    }

    /// Only root could create such a repository, so git is asked to assume one.
    #[test]
    fn another_users_repository_has_its_own_cause() {
        let folder = tempfile::tempdir().unwrap();
        let address = folder.path().to_str().unwrap();
        let run = |arguments: &[&str]| {
            let mut git = std::process::Command::new("git");
            git.args(arguments).arg(address).env_remove("GIT_DIR").env("LC_ALL", "C");
            git.env("GIT_CONFIG_GLOBAL", "/dev/null").env("GIT_CONFIG_NOSYSTEM", "1");
            git.env("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1").output().unwrap().stderr
        };
        run(&["init"]);
        let problem = Problem::from_remote(&String::from_utf8_lossy(&run(&["ls-remote"])), address);
        assert_eq!(problem.cause, Cause::Ownership, "{problem:?}");
        assert!(!problem.detail.contains("safe.directory"), "{problem:?}");
    }
}
