//! `lab FOLDER`: runs the lab's servers until interrupted, with their data and a matching Inquest
//! configuration in `FOLDER`.

use std::error::Error;
use std::path::Path;
use std::process::ExitCode;
use std::{convert::Infallible, fs, thread};

use lab::Lab;

fn main() -> ExitCode {
    let Some(folder) = std::env::args_os().nth(1) else {
        eprintln!("usage: lab FOLDER");
        return ExitCode::from(2);
    };
    let Err(error) = serve(Path::new(&folder));
    eprintln!("could not start the lab: {error}");
    ExitCode::FAILURE
}

fn serve(folder: &Path) -> Result<Infallible, Box<dyn Error>> {
    let lab = Lab::start(folder)?;
    let config = folder.join("inquest.toml");
    fs::write(&config, lab.config_toml())?;
    println!("\nPrometheus:     {}\nSearch engine:  {}", lab.prometheus_url, lab.search_url);
    println!("\nTo run Inquest on these sources, in another terminal:");
    println!(
        "  cargo run --package server -- serve --config {} --data {}",
        config.display(),
        folder.join("inquest").display()
    );
    println!("\nCtrl-C stops both servers.");
    loop {
        // The servers end with this process.
        thread::park();
    }
}
