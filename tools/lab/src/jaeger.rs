//! Jaeger 2, built from its source, with the traces of a recording.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use crate::error::LabError;
use crate::http;
use crate::port::Port;
use crate::process::{Log, Server, create_folder, remove_folder, run, write_file};
use crate::recording::Recording;
use crate::search::cache_folder;

const PACKAGE: &str = "github.com/jaegertracing/jaeger/cmd/jaeger";
/// The module's version for Jaeger 2.12.
const VERSION: &str = "v1.75.0";
const START_LIMIT: Duration = Duration::from_secs(120);

/// A running Jaeger. Dropping it stops the server.
#[derive(Debug)]
pub struct Jaeger {
    /// For queries.
    pub url: String,
    recording: Recording,
    _server: Server,
}

impl Jaeger {
    /// Serves the traces of the ticket shop.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_tickets(folder: &Path) -> Result<Self, LabError> {
        Self::start(folder, Recording::TICKETS)
    }

    /// Serves the traces of a recording. The first start builds Jaeger, which takes minutes.
    ///
    /// # Errors
    ///
    /// Go is missing, a folder is not writable, or the server does not become ready.
    pub fn start(folder: &Path, recording: Recording) -> Result<Self, LabError> {
        let program = build()?;
        let data = folder.join("data");
        let config = folder.join("jaeger.yaml");
        create_folder(folder)?;
        let log = Log::claim("Jaeger", folder.join("jaeger.log"))?;
        remove_folder(&data)?;
        create_folder(&data)?;
        let ports = [Port::reserve()?, Port::reserve()?, Port::reserve()?];
        let [query, grpc, otlp] = ports.each_ref().map(Port::to_string);
        let text = include_str!("../jaeger.yaml").replace("QUERY_PORT", &query);
        write_file(&config, &text.replace("GRPC_PORT", &grpc).replace("OTLP_PORT", &otlp))?;
        let mut command = Command::new("env");
        command.arg(format!("TMPDIR={}", data.display())).arg(program).arg("--config").arg(config);
        let mut server = Server::start("Jaeger", &command, log)?;
        let (client, receiver) = (http::client(), format!("http://127.0.0.1:{otlp}/v1/traces"));
        let send = |body: &str| {
            client.post(&receiver).header("content-type", "application/json").send(body)
        };
        server.wait_until(START_LIMIT, || send("{}").is_ok())?;
        for line in recording.unpack("traces.otlp.jsonl", folder)?.lines() {
            let answer = match send(line) {
                Ok(response) if response.status().is_success() => continue,
                Ok(response) => response.status().to_string(),
                Err(error) => error.to_string(),
            };
            return Err(LabError::Request {
                attempt: "load the traces",
                url: receiver.clone(),
                answer,
            });
        }
        Ok(Self { url: format!("http://127.0.0.1:{query}"), recording, _server: server })
    }

    /// Returns the part of Inquest's configuration that names it as a source.
    pub fn config_toml(&self) -> String {
        crate::describe_source(&format!("{}-traces", self.recording.name), "jaeger", &self.url)
    }
}

/// `cargo xtask matrix` builds the same program in the same place.
fn build() -> Result<PathBuf, LabError> {
    let folder = cache_folder()?.join(format!("inquest-lab/matrix/jaeger-{VERSION}"));
    let program = folder.join("jaeger");
    if !program.exists() {
        create_folder(&folder)?;
        write_file(&folder.join("go.mod"), "module matrix\n")?;
        let go = |arguments: &[&str]| {
            let mut go = Command::new("go");
            go.args(arguments).current_dir(&folder).env("CGO_ENABLED", "0");
            run("building Jaeger", &mut go, "go", "install Go 1.24 or newer")
        };
        go(&["get", &format!("{PACKAGE}@{VERSION}")])?;
        go(&["build", "-mod=mod", "-gcflags=all=-N -l -dwarf=false", "-o", "jaeger", PACKAGE])?;
    }
    Ok(program)
}
