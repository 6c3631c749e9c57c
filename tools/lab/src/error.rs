use std::path::PathBuf;
use std::time::Duration;

/// Why the lab could not be started.
#[derive(Debug, thiserror::Error)]
pub enum LabError {
    /// A program is missing.
    #[error("cannot run `{program}`; {hint}, then start the lab again")]
    Program {
        program: &'static str,
        /// Installation instructions.
        hint: &'static str,
        source: std::io::Error,
    },
    /// A file or folder could not be read or written.
    #[error("cannot {attempt} {}; check that the folder is writable and the disk is not full", path.display())]
    File {
        /// What was attempted, such as `create the folder`.
        attempt: &'static str,
        path: PathBuf,
        source: std::io::Error,
    },
    /// A step of the set-up ran and failed.
    #[error("{step} failed:\n{output}")]
    Step {
        /// What was attempted.
        step: &'static str,
        /// The tail of the program's output.
        output: String,
    },
    /// A server exited before it was ready.
    #[error("{server} exited ({status}) before it was ready. The end of {}:\n{output}", log.display())]
    Ended {
        server: &'static str,
        status: String,
        log: PathBuf,
        /// The end of the log.
        output: String,
    },
    /// Another lab uses the same folder.
    #[error("{server} is already running in this folder and has locked {}; stop the other lab or choose another folder", log.display())]
    InUse {
        server: &'static str,
        /// Its log file, which is locked.
        log: PathBuf,
    },
    /// A server did not become ready in time.
    #[error("{server} was not ready after {} s. The end of {}:\n{output}", waited.as_secs(), log.display())]
    NotReady {
        server: &'static str,
        /// How long the lab waited.
        waited: Duration,
        log: PathBuf,
        /// The end of the log.
        output: String,
    },
    /// A request to a running server failed.
    #[error("cannot {attempt} at {url}: {answer}")]
    Request {
        /// What was attempted, such as `create the index`.
        attempt: &'static str,
        url: String,
        /// The status and start of the response, or the transport error.
        answer: String,
    },
    /// No loopback port is available.
    #[error("cannot find a free port on 127.0.0.1")]
    Port(#[source] std::io::Error),
    /// The cache folder is not known.
    #[error("cannot find a folder for the search engine's jars; set XDG_CACHE_HOME or HOME")]
    NoCache,
}
