//! A real Prometheus on loopback that holds the series.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use crate::data::metrics::openmetrics;
use crate::error::LabError;
use crate::port::Port;
use crate::process::{
    Log, Server, create_folder, file_equals, remove_file, remove_folder, run, write_file,
};
use crate::{digest, http};

const HINT: &str = "install it with `apt-get install prometheus`";
/// Uses one large block, because promtool rereads the whole input for each block.
const BLOCK: &str = "--max-block-duration=486h";
/// How long the server may take to become ready.
const TIMEOUT: Duration = Duration::from_secs(120);

/// A running server. Dropping it stops the process.
#[derive(Debug)]
pub struct Prometheus {
    /// Base URL, such as `http://127.0.0.1:40123`.
    pub url: String,
    _server: Server,
}

impl Prometheus {
    /// Starts Prometheus, first loading the series unless `folder` is up to date.
    ///
    /// # Errors
    ///
    /// `prometheus` or `promtool` is missing, the folder is not writable, or the server does not
    /// become ready.
    pub fn start(folder: &Path) -> Result<Self, LabError> {
        Self::load(folder, &openmetrics())
    }

    /// Serves series that are given in the OpenMetrics format.
    ///
    /// # Errors
    ///
    /// As [`start`](Self::start).
    pub fn load(folder: &Path, text: &str) -> Result<Self, LabError> {
        Self::serve(folder, |folder| backfill(folder, text))
    }

    /// Serves the folder `tsdb` of a `.tar.gz` file.
    ///
    /// # Errors
    ///
    /// As [`start`](Self::start), or the archive cannot be unpacked.
    pub fn unpack(folder: &Path, archive: &Path) -> Result<Self, LabError> {
        Self::serve(folder, |folder| {
            let database = folder.join("tsdb");
            remove_folder(&database)?;
            let mut tar = Command::new("tar");
            tar.arg("xzf").arg(archive).arg("-C").arg(folder);
            run(
                "unpacking the series",
                &mut tar,
                "tar",
                "install it with `apt-get install tar gzip`",
            )?;
            Ok(database)
        })
    }

    /// Serves the database that `prepare` puts below `folder`.
    fn serve(
        folder: &Path,
        prepare: impl FnOnce(&Path) -> Result<PathBuf, LabError>,
    ) -> Result<Self, LabError> {
        create_folder(folder)?;
        let log = Log::claim("Prometheus", folder.join("prometheus.log"))?;
        let series = prepare(folder)?;
        let settings = folder.join("prometheus.yml");
        // No scrape targets: all data is backfilled.
        write_file(&settings, "global: {}\n")?;
        let port = Port::reserve()?;
        let address = format!("127.0.0.1:{port}");
        let mut command = Command::new("prometheus");
        command
            .arg(format!("--config.file={}", settings.display()))
            .arg(format!("--storage.tsdb.path={}", series.display()))
            // Keep the 2026 data regardless of the current date.
            .arg("--storage.tsdb.retention.time=100y")
            .arg(format!("--web.listen-address={address}"));
        // Check that the program exists; otherwise the shell's error would only appear in the log.
        run(
            "checking the Prometheus version",
            Command::new("prometheus").arg("--version"),
            "prometheus",
            HINT,
        )?;
        let mut server = Server::start("Prometheus", &command, log)?;
        let (url, client) = (format!("http://{address}"), http::client());
        server.wait_until(TIMEOUT, || http::is_ready(&client, &format!("{url}/-/ready")))?;
        Ok(Self { url, _server: server })
    }
}

/// Creates the TSDB blocks unless they are up to date, and returns their folder.
fn backfill(folder: &Path, text: &str) -> Result<PathBuf, LabError> {
    let (series, digest_file) = (folder.join("series"), folder.join("digest"));
    let digest = digest([text.as_bytes()]);
    if file_equals(&digest_file, &digest) && series.is_dir() {
        return Ok(series);
    }
    // The digest is cleared first and written last, so an interrupted load is repeated.
    write_file(&digest_file, "")?;
    remove_folder(&series)?;
    let source = folder.join("series.om");
    write_file(&source, text)?;
    let mut command = Command::new("promtool");
    command
        .args(["tsdb", "create-blocks-from", BLOCK, "openmetrics", "--quiet"])
        .arg(&source)
        .arg(&series);
    run("loading the series with promtool", &mut command, "promtool", HINT)?;
    remove_file(&source)?;
    write_file(&digest_file, &digest)?;
    Ok(series)
}
