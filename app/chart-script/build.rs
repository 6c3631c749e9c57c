//! Bundles the chart script, after installing the npm packages if necessary.

#![expect(
    clippy::disallowed_methods,
    reason = "Cargo passes the build configuration in environment variables"
)]

#[path = "../../tools/xtask/src/npm.rs"]
mod npm;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::{env, fs, io};

/// The npm package, relative to this one.
const WEB: &str = "../web";

/// Written by `cargo xtask dist` into the source archive, which installs without Node.js.
const PREBUILT_SCRIPT: &str = "prebuilt.js";

const ADVICE: &str = "Install Node.js with npm, and run `npm ci --ignore-scripts` in app/web.";

fn main() -> ExitCode {
    if let Err(reason) = write_script() {
        eprintln!("The chart script could not be built: {reason}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn write_script() -> Result<(), Box<dyn Error>> {
    let script = PathBuf::from(env::var("OUT_DIR")?).join("drawing.js");
    if Path::new(PREBUILT_SCRIPT).exists() && !npm::has_current_packages(WEB.as_ref()) {
        // Whoever installs the packages in the archive may also have changed the source.
        println!("cargo::rerun-if-changed={WEB}");
        fs::copy(PREBUILT_SCRIPT, script)?;
        return Ok(());
    }
    match prepare_bundler() {
        Ok(()) => {
            let bundler = Path::new(WEB).join("bundle-drawing.mjs");
            npm::run(Command::new("node").arg(bundler).arg(script).arg("--cargo"))?;
        }
        Err(reason) if env::var("PROFILE")? == "release" => {
            return Err(format!("{reason}. {ADVICE}").into());
        }
        // An editor's check, or a program that embeds the engine, can do without charts.
        Err(reason) => {
            println!("cargo::warning=This build cannot draw charts, because {reason}. {ADVICE}");
            println!("cargo::rerun-if-changed={WEB}");
            println!("cargo::rerun-if-env-changed=PATH");
            fs::write(script, "")?;
        }
    }
    Ok(())
}

fn prepare_bundler() -> io::Result<()> {
    npm::run(Command::new("node").arg("--version"))?;
    npm::install_packages(WEB.as_ref())
}
