//! `cargo xtask`: sets up, builds, runs and tests Inquest.
//!
//! Tasks run other programs (cargo, npm, node), print each step and suggest a fix on failure.
//! Keep this crate small: a fresh clone must compile it before anything else starts.

mod bench;
mod build;
mod demo;
mod dist;
mod lab;
mod matrix;
mod npm;
mod pictures;
mod programs;
mod s3;
mod setup;
mod step;
mod test;
mod toolchain;
mod unit;
mod wasm;
mod web;
mod workspace;

use std::process::ExitCode;

use crate::build::Linking;
use crate::step::Steps;
use crate::web::Profile;

const COMMANDS: &str = "\
usage: cargo xtask COMMAND

  run [-- ARGUMENTS]    build, and serve the demo on http://127.0.0.1:3000
                        ARGUMENTS go to `inquest demo`, for example: -- --listen 127.0.0.1:4000
  test [NAME ...]       run the basic tier of tests, or the named tiers and groups
       [--keep-going]   continue after a failure
  unit [NAME]           run the Rust tests whose name contains NAME
  check                 run the groups fmt, js, clippy and doc
  setup [--yes]         install what the system and release tiers need, after asking
  build [--lto]         build one self-contained release binary; --lto links it as `dist` does
  site [--release]      rebuild only the web assets
  dist                  pack a release build as a tarball and a Debian package, and the source with
                        its built web assets as an archive
  dist BINARY           pack only BINARY
  deb BINARY FOLDER     pack BINARY as a Debian package in FOLDER
  lab                   start a real Prometheus and a real search engine that hold the demo's data
  lab RECORDING         start the same servers with a recording that tools/lab/README.md lists, such as shop
  lab record            run the demo's queries against the lab and save the responses in server/demo/recording
  matrix [SERVER ...]   test against each supported version of each source, or only those named
  s3                    test evidence storage against SeaweedFS (needs weed or micromamba)
  bench                 build the binary of `dist` and benchmark it against the goals
  pictures [NAME ...]   take the manual's screenshots in docs/images, or only those named
";

fn main() -> ExitCode {
    if !cfg!(unix) {
        eprintln!("Inquest does not build on Windows. Use WSL, and clone it there.");
        return ExitCode::FAILURE;
    }
    let usage = format!("{COMMANDS}\n{}", test::describe_tiers());
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let mut steps = Steps::start();
    let outcome = match arguments.as_slice() {
        ["run"] => demo::run(&mut steps, &[]),
        ["run", "--", demo_arguments @ ..] => demo::run(&mut steps, demo_arguments),
        ["test", options @ ..] => test::run(&mut steps, options),
        ["unit", options @ ..] => unit::run(options),
        ["check"] => test::run(&mut steps, &["fmt", "js", "clippy", "doc"]),
        ["setup"] => setup::run(&mut steps, setup::Consent::Ask),
        ["setup", "--yes"] => setup::run(&mut steps, setup::Consent::Given),
        ["build"] => build::build_binary(&mut steps, Linking::Plain).map(drop),
        ["build", "--lto"] => build::build_binary(&mut steps, Linking::Optimized).map(drop),
        ["site"] => build::rebuild_site(&mut steps, Profile::Development),
        ["site", "--release"] => build::rebuild_site(&mut steps, Profile::Release),
        ["dist"] => dist::run(&mut steps, None),
        ["dist", binary] => dist::run(&mut steps, Some(binary.as_ref())),
        ["deb", binary, folder] => dist::write_debian_package(binary.as_ref(), folder.as_ref()),
        ["lab"] => lab::run(&mut steps, None),
        [
            "lab",
            recording @ ("shop" | "shop-2" | "tickets" | "parcels" | "rides" | "clinic"
            | "homeserver" | "kafka-live" | "kafka-strimzi" | "missed-completion"),
        ] => lab::run(&mut steps, Some(recording)),
        ["lab", "record"] => lab::record(&mut steps),
        ["matrix", servers @ ..] => matrix::run(&mut steps, servers),
        ["pictures", names @ ..] => pictures::run(&mut steps, names),
        ["s3"] => s3::run(&mut steps),
        ["bench"] => bench::run(&mut steps),
        ["help" | "--help" | "-h", ..] => {
            print!("{usage}");
            return ExitCode::SUCCESS;
        }
        [] => {
            eprint!("{usage}");
            return ExitCode::from(2);
        }
        _ => {
            let command = arguments.join(" ");
            eprint!("`cargo xtask {command}` is not a command of this project.\n\n{usage}");
            return ExitCode::from(2);
        }
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("\n{failure}");
            ExitCode::FAILURE
        }
    }
}
