//! `lab FOLDER [RECORDING [--no-traces]]`: runs the lab's servers until interrupted, with their data
//! and a matching Inquest configuration in `FOLDER`. `cargo xtask test lab` reads their addresses
//! from the output.
//!
//! `lab FOLDER twins` serves the drill's metrics from a real Prometheus and from the simulator.

use std::error::Error;
use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;
use std::{convert::Infallible, fs, thread};

use lab::jaeger::Jaeger;
use lab::twins::Twins;
use lab::{Lab, Recording};
use simulator::data::time::sep;
use simulator::{Scene, Simulator};
use tokio::runtime::Runtime;

struct Options<'a> {
    folder: &'a Path,
    /// `None` for the lock convoy.
    recording: Option<Recording>,
    serves_traces: bool,
}

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    if let [folder, name] = arguments.as_slice()
        && name == "twins"
    {
        let Err(error) = serve_twins(Path::new(folder));
        eprintln!("could not start the twins: {error}");
        return ExitCode::FAILURE;
    }
    let Some(options) = parse_options(&arguments) else {
        eprintln!(
            "usage: lab FOLDER [shop | shop-2 | tickets | parcels | rides | clinic | homeserver | \
             kafka-live | kafka-strimzi | missed-completion | twins] [--no-traces]"
        );
        return ExitCode::from(2);
    };
    let Err(error) = serve(&options);
    eprintln!("could not start the lab: {error}");
    ExitCode::FAILURE
}

fn parse_options(arguments: &[OsString]) -> Option<Options<'_>> {
    let (arguments, serves_traces) = match arguments {
        [others @ .., flag] if flag == "--no-traces" => (others, false),
        all => (all, true),
    };
    let (folder, recording) = match arguments {
        [folder] => (folder, None),
        [folder, name] => (folder, Some(Recording::find(name.to_str()?)?)),
        _ => return None,
    };
    Some(Options { folder: Path::new(folder), recording, serves_traces })
}

fn serve(options: &Options<'_>) -> Result<Infallible, Box<dyn Error>> {
    let Options { folder, recording, serves_traces } = *options;
    let lab = match recording {
        Some(recording) => Lab::start_recording(folder, recording)?,
        None => Lab::start(folder)?,
    };
    let config = folder.join("inquest.toml");
    let jaeger = match recording {
        Some(recording) if serves_traces && recording.has_traces => start_jaeger(folder, recording),
        _ => None,
    };
    let traces = jaeger.as_ref().map(Jaeger::config_toml).unwrap_or_default();
    fs::write(&config, format!("{}\n{traces}", lab.config_toml()))?;
    // The search engine has the convoy's lines, so the simulator's answers can be compared with its own.
    let runtime = Runtime::new()?;
    let simulator = runtime.block_on(Simulator::start(|| sep(12, 0, 0) * 1_000))?;
    if recording.is_none() {
        println!("\nSimulated search: {}", simulator.elasticsearch_url(Scene::Convoy));
    }
    println!("\nPrometheus:     {}\nSearch engine:  {}", lab.prometheus_url, lab.search_url);
    println!("\nTo run Inquest on these sources, in another terminal:");
    println!(
        "  cargo run --bin inquest -- serve --config {} --data {}",
        config.display(),
        folder.join("inquest").display()
    );
    wait_for_interrupt()
}

fn serve_twins(folder: &Path) -> Result<Infallible, Box<dyn Error>> {
    let twins = Twins::start(folder)?;
    println!("Prometheus:     {}\nSimulator:      {}", twins.real.url, twins.simulated_url);
    wait_for_interrupt()
}

fn wait_for_interrupt() -> ! {
    println!("\nCtrl-C stops the servers.");
    loop {
        // The servers end with this process.
        thread::park();
    }
}

/// The other sources are useful without it.
fn start_jaeger(folder: &Path, recording: Recording) -> Option<Jaeger> {
    println!("Starting Jaeger. The first start builds it, which takes several minutes.");
    let started = Jaeger::start(&folder.join("jaeger"), recording);
    started.inspect_err(|error| eprintln!("The lab has no traces: {error}")).ok()
}
