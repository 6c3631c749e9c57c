//! The real sources of the tests in `tests/lab`. Each set of data is loaded once, for all its files.

use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use crate::step::Failure;
use crate::workspace::Workspace;

struct Dataset {
    /// The folder of its tests.
    tests: &'static str,
    /// What tells the program `lab` to serve it.
    arguments: &'static [&'static str],
}

const DATASETS: [Dataset; 5] = [
    Dataset { tests: "tests/lab", arguments: &[] },
    Dataset { tests: "tests/lab/shop", arguments: &["shop"] },
    Dataset { tests: "tests/lab/tickets", arguments: &["tickets", "--no-traces"] },
    Dataset { tests: "tests/lab/parcels", arguments: &["parcels", "--no-traces"] },
    Dataset { tests: "tests/lab/twins", arguments: &["twins"] },
];

/// A running Prometheus, with a search engine or the simulator. Dropping it stops them.
pub struct Lab {
    /// The folder of the tests that use it.
    pub tests: &'static str,
    folder: PathBuf,
    simulated_search_url: String,
    prometheus_url: String,
    search_url: String,
    simulator_url: String,
    process: Child,
}

impl Lab {
    /// Tells a test about the sources. Their addresses let it put something in between.
    pub fn configure(&self, test: &mut Command) {
        test.env("INQUEST_CONFIG", self.folder.join("inquest.toml"))
            .env("LAB_SIMULATED_SEARCH", &self.simulated_search_url)
            .env("LAB_PROMETHEUS", &self.prometheus_url)
            .env("LAB_SEARCH", &self.search_url)
            .env("LAB_SIMULATOR", &self.simulator_url);
    }
}

impl Drop for Lab {
    fn drop(&mut self) {
        // It fails only if the process has ended already. The servers end with it.
        drop(self.process.kill().and_then(|()| self.process.wait()));
    }
}

/// Starts a lab for each set of data, in folders below `scratch`.
pub fn start_all(workspace: &Workspace, scratch: &Path) -> Result<Vec<Lab>, Failure> {
    let start_one = |dataset: &Dataset| {
        let folder = scratch.join(dataset.tests.replace('/', "-"));
        let next = format!("see the reason above, and the servers' logs in {}", folder.display());
        start(workspace, dataset, folder).map_err(|reason| {
            Failure::new(format!("start the servers of {}", dataset.tests), reason, next)
        })
    };
    DATASETS.iter().map(start_one).collect()
}

fn start(workspace: &Workspace, dataset: &Dataset, folder: PathBuf) -> io::Result<Lab> {
    let mut command = workspace.command(workspace.target.join("debug").join("lab"));
    command.arg(&folder).args(dataset.arguments).stdin(Stdio::null()).stdout(Stdio::piped());
    let mut lab = Lab {
        tests: dataset.tests,
        folder,
        simulated_search_url: String::new(),
        prometheus_url: String::new(),
        search_url: String::new(),
        simulator_url: String::new(),
        process: command.spawn()?,
    };
    // The pipe stays open, because the program prints more.
    let output = lab.process.stdout.as_mut().ok_or(io::ErrorKind::BrokenPipe)?;
    for line in BufReader::new(output).lines() {
        let line = line?;
        if let Some(url) = line.strip_prefix("Prometheus:") {
            url.trim().clone_into(&mut lab.prometheus_url);
        } else if let Some(url) = line.strip_prefix("Simulated search:") {
            url.trim().clone_into(&mut lab.simulated_search_url);
        } else if let Some(url) = line.strip_prefix("Search engine:") {
            url.trim().clone_into(&mut lab.search_url);
            break;
        } else if let Some(url) = line.strip_prefix("Simulator:") {
            url.trim().clone_into(&mut lab.simulator_url);
            break;
        }
    }
    if lab.search_url.is_empty() && lab.simulator_url.is_empty() {
        return Err(io::Error::other("the lab ended before it was ready"));
    }
    Ok(lab)
}
