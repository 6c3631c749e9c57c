//! `cargo xtask`: sets up, builds, runs and tests Inquest.
//!
//! Tasks run other programs (cargo, npm, node, wasm-opt), print each step and suggest a fix on
//! failure. Keep this crate small: a fresh clone must compile it before anything else starts.

mod bench;
mod dist;
mod groups;
mod lab;
mod matrix;
mod pictures;
mod programs;
mod s3;
mod setup;
mod step;
mod wasm;
mod web;
mod workspace;

use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};
use std::thread;

use crate::groups::Group;
use crate::step::{Failure, Steps};
use crate::web::Profile;
use crate::workspace::Workspace;

const USAGE: &str = "\
usage: cargo xtask COMMAND

  run [-- ARGUMENTS]    set up, build, and serve the demo on http://127.0.0.1:3000
                        ARGUMENTS go to `inquest demo`, for example: -- --listen 127.0.0.1:4000
  build                 set up and build one self-contained release binary
  test [GROUP ...]      set up the tests and run every group, or only those named
       [--keep-going]   continue after a group fails
                        groups: fmt js site unit integration browser postgres lab clippy doc pure
  unit [NAME]           run the Rust tests whose name contains NAME
  site [--release]      rebuild only the web assets
  dist                  pack a release build as a tarball and a Debian package, and the source with
                        its built web assets as an archive
  dist BINARY           pack only BINARY
  lab                   start a real Prometheus and a real search engine that hold the demo's data
  lab shop|tickets      start the same servers with the recording of a web shop or a ticket shop
  lab record            run the demo's queries against the lab and save the responses in server/demo/recording
  matrix [SERVER ...]   test against each supported version of each source, or only those named
  s3                    test evidence storage against SeaweedFS (needs weed or micromamba)
  bench                 build the release binary and benchmark it against the goals
  pictures [NAME ...]   take the manual's screenshots in docs/images, or only those named
  check                 the quick groups only: fmt js clippy doc
";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let Some((command, rest)) = arguments.split_first() else {
        eprint!("{USAGE}");
        return ExitCode::from(2);
    };
    let mut steps = Steps::start();
    let outcome = match (command.as_str(), rest) {
        ("run", []) => run(&mut steps, &[]),
        ("run", [separator, demo_arguments @ ..]) if separator == "--" => {
            run(&mut steps, demo_arguments)
        }
        ("build", []) => build(&mut steps),
        ("test", options) => test(&mut steps, options),
        ("site", []) => rebuild_site(&mut steps, Profile::Development),
        ("site", [flag]) if flag == "--release" => rebuild_site(&mut steps, Profile::Release),
        ("dist", []) => dist::run(&mut steps, None),
        ("dist", [binary]) => dist::run(&mut steps, Some(binary.as_ref())),
        ("unit", arguments) => groups::run_filtered(arguments),
        ("lab", []) => lab::run(&mut steps, None),
        ("lab", [what]) if what == "shop" || what == "tickets" => lab::run(&mut steps, Some(what)),
        ("matrix", servers) => matrix::run(&mut steps, servers),
        ("pictures", names) => pictures::run(&mut steps, names),
        ("s3", []) => s3::run(&mut steps),
        ("bench", []) => bench::run(&mut steps),
        ("lab", [what]) if what == "record" => lab::record(&mut steps),
        ("check", []) => {
            groups::run(&mut steps, &[Group::Fmt, Group::Js, Group::Clippy, Group::Doc], false)
        }
        ("help" | "--help" | "-h", _) => {
            print!("{USAGE}");
            return ExitCode::SUCCESS;
        }
        _ => {
            eprint!(
                "`cargo xtask {}` is not a command of this project.\n\n{USAGE}",
                arguments.join(" ")
            );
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

/// Builds the development profile and execs `inquest demo`. Returns only on failure.
fn run(steps: &mut Steps, demo_arguments: &[String]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    setup::toolchain(steps, &workspace)?;
    // Each build ends in a chain of crates that keeps only one core busy.
    steps.run("server and web assets", || {
        thread::scope(|scope| {
            let server = scope.spawn(|| workspace.build_server().map(drop));
            let site = wasm::build(&workspace, Profile::Development)
                .and_then(|()| web::build(&workspace, Profile::Development));
            server.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).and(site)
        })
    })?;
    steps.report();

    let data = workspace.root.join("inquest-data").join("demo");
    let mut demo = Command::new(workspace.build_server()?);
    demo.arg("demo").arg("--data").arg(&data);
    if !demo_arguments
        .iter()
        .any(|argument| argument == "--listen" || argument.starts_with("--listen="))
    {
        demo.args(["--listen", "127.0.0.1:3000"]);
        println!("\nInquest with the demo incident: http://127.0.0.1:3000");
    }
    println!("Data: {}\nCtrl-C stops it.\n", data.display());
    let reason = demo.args(demo_arguments).exec();
    Err(Failure::new(
        format!("start {}", step::format_command(&demo)),
        reason,
        "build it alone with `cargo build --package server` and check the output",
    ))
}

/// Builds the release binary with all web assets embedded.
fn build(steps: &mut Steps) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    setup::toolchain(steps, &workspace)?;
    site(steps, &workspace, Profile::Release)?;
    steps.run("server", || {
        step::run(
            workspace
                .cargo()
                .args(["build", "--release", "--package", "server"])
                .env("INQUEST_ASSETS_BUILT", "1"),
            step::FIX_BUILD,
        )
    })?;
    steps.report();

    let binary = workspace.target.join("release").join("inquest");
    let size_bytes = std::fs::metadata(&binary)
        .map_err(|reason| {
            Failure::new(
                format!("read the size of {}", binary.display()),
                reason,
                "run `cargo xtask build` again",
            )
        })?
        .len();
    println!(
        "\n{} ({:.1} MB), nothing else is needed to run it: {} serve --help",
        binary.display(),
        megabytes(size_bytes),
        binary.display()
    );
    Ok(())
}

/// Runs the groups named in `options`, or all of them.
fn test(steps: &mut Steps, options: &[String]) -> Result<(), Failure> {
    let (flags, names): (Vec<&String>, Vec<&String>) =
        options.iter().partition(|option| option.starts_with("--"));
    if let Some(unknown) = flags.iter().find(|flag| flag.as_str() != "--keep-going") {
        return Err(Failure::new(
            "read the options of `cargo xtask test`",
            format!("{unknown} is not one of them"),
            "use --keep-going, or no option",
        ));
    }
    let named =
        names.iter().map(|name| Group::from_name(name)).collect::<Result<Vec<Group>, Failure>>()?;
    let chosen = if named.is_empty() { Group::ALL.to_vec() } else { named };
    groups::run(steps, &chosen, !flags.is_empty())
}

fn rebuild_site(steps: &mut Steps, profile: Profile) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    setup::toolchain(steps, &workspace)?;
    site(steps, &workspace, profile)?;
    steps.report();
    Ok(())
}

/// Builds and compresses what the browser loads: the wasm, the bundles and the style sheet.
fn site(steps: &mut Steps, workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    steps.run("wasm", || wasm::build(workspace, profile))?;
    steps.run("web", || web::build(workspace, profile))
}

#[expect(clippy::cast_precision_loss, reason = "a size shown with one decimal")]
fn megabytes(size_bytes: u64) -> f64 {
    size_bytes as f64 / 1_000_000.0
}
