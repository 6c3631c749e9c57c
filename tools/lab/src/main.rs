//! `lab FOLDER [shop | tickets [--no-traces]]`: runs the lab's servers until interrupted, with
//! their data and a matching Inquest configuration in `FOLDER`. `cargo xtask test lab` reads their
//! addresses from the output.

use std::error::Error;
use std::path::Path;
use std::process::ExitCode;
use std::{convert::Infallible, fs, thread};

use lab::jaeger::Jaeger;
use lab::{Lab, LabError};

fn main() -> ExitCode {
    let Err(error) = match std::env::args_os().skip(1).collect::<Vec<_>>().as_slice() {
        [folder] => serve(Path::new(folder), Lab::start, false),
        [folder, data] if data == "shop" => serve(Path::new(folder), Lab::start_shop, false),
        [folder, data] if data == "tickets" => serve(Path::new(folder), Lab::start_tickets, true),
        [folder, data, flag] if data == "tickets" && flag == "--no-traces" => {
            serve(Path::new(folder), Lab::start_tickets, false)
        }
        _ => {
            eprintln!("usage: lab FOLDER [shop | tickets [--no-traces]]");
            return ExitCode::from(2);
        }
    };
    eprintln!("could not start the lab: {error}");
    ExitCode::FAILURE
}

fn serve(
    folder: &Path,
    start: fn(&Path) -> Result<Lab, LabError>,
    has_traces: bool,
) -> Result<Infallible, Box<dyn Error>> {
    let lab = start(folder)?;
    let config = folder.join("inquest.toml");
    let jaeger = if has_traces { start_jaeger(folder) } else { None };
    let traces = jaeger.as_ref().map(Jaeger::config_toml).unwrap_or_default();
    fs::write(&config, format!("{}\n{traces}", lab.config_toml()))?;
    println!("\nPrometheus:     {}\nSearch engine:  {}", lab.prometheus_url, lab.search_url);
    println!("\nTo run Inquest on these sources, in another terminal:");
    println!(
        "  cargo run --bin inquest -- serve --config {} --data {}",
        config.display(),
        folder.join("inquest").display()
    );
    println!("\nCtrl-C stops the servers.");
    loop {
        // The servers end with this process.
        thread::park();
    }
}

/// The other sources are useful without it.
fn start_jaeger(folder: &Path) -> Option<Jaeger> {
    println!("Starting Jaeger. The first start builds it, which takes several minutes.");
    let started = Jaeger::start_tickets(&folder.join("jaeger"));
    started.inspect_err(|error| eprintln!("The lab has no traces: {error}")).ok()
}
