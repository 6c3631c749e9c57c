//! `cargo xtask run`: builds the development profile and serves the demo.

use std::io;
use std::net::TcpListener;
use std::process::Command;

use crate::step::{self, Failure, Steps, Task};
use crate::web::Profile;
use crate::workspace::Workspace;
use crate::{build, toolchain};

const DEFAULT_ADDRESS: &str = "127.0.0.1:3000";

/// The time is rounded up from the one in `docs/operate/performance.md`.
const FIRST_BUILD_NOTICE: &str = "The first run compiles Inquest, which takes up to 25 minutes on \
    two slow cores. Later runs start in seconds.";

/// Replaces this process with `inquest demo`. Returns only on failure.
pub fn run(steps: &mut Steps, demo_arguments: &[&str]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    let chosen_address = find_listen_address(demo_arguments);
    if !workspace.server_path().exists() {
        println!("{FIRST_BUILD_NOTICE}");
    }
    steps.run("step 1 of 4: check the port and the tools", || {
        check_address(chosen_address.unwrap_or(DEFAULT_ADDRESS))?;
        toolchain::check_compilers(&workspace)?;
        toolchain::ensure_wasm_target(&workspace)
    })?;
    steps.run("step 2 of 4: install the npm packages", || {
        toolchain::install_npm_packages(&workspace)
    })?;
    // Each build ends in a chain of crates that keeps only one core busy.
    steps.run("step 3 of 4: compile the server and the web assets", || {
        step::run_together(vec![
            Task::new("the server", || workspace.build_server().map(drop)),
            Task::new("the web assets", || build::build_site(&workspace, Profile::Development)),
        ])
    })?;
    steps.report();

    println!("\n== step 4 of 4: start the demo");
    let data = workspace.root.join("inquest-data").join("demo");
    let mut demo = Command::new(workspace.build_server()?);
    demo.arg("demo").arg("--data").arg(&data);
    if chosen_address.is_none() {
        demo.args(["--listen", DEFAULT_ADDRESS]);
        println!("Inquest with the demo incident: http://{DEFAULT_ADDRESS}");
    }
    println!("Data: {}\nCtrl-C stops it.\n", data.display());
    let reason = replace_process(demo.args(demo_arguments));
    Err(Failure::new(
        format!("start {}", step::format_command(&demo)),
        reason,
        "build it alone with `cargo build` and check the output",
    ))
}

/// The value of `--listen ADDRESS` or `--listen=ADDRESS`.
fn find_listen_address<'a>(arguments: &[&'a str]) -> Option<&'a str> {
    let mut remaining = arguments.iter().copied();
    while let Some(argument) = remaining.next() {
        if argument == "--listen" {
            return Some(remaining.next().unwrap_or_default());
        }
        if let Some(address) = argument.strip_prefix("--listen=") {
            return Some(address);
        }
    }
    None
}

fn check_address(address: &str) -> Result<(), Failure> {
    TcpListener::bind(address).map(drop).map_err(|reason| {
        Failure::new(
            format!("listen on \"{address}\""),
            reason,
            "choose a free address, as in `cargo xtask run -- --listen 127.0.0.1:4000`",
        )
    })
}

#[cfg(unix)]
fn replace_process(command: &mut Command) -> io::Error {
    std::os::unix::process::CommandExt::exec(command)
}

/// Lets this crate compile on Windows, so that `main` can say what to use instead.
#[cfg(not(unix))]
fn replace_process(_: &mut Command) -> io::Error {
    io::ErrorKind::Unsupported.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_is_found_in_both_forms_of_the_flag() {
        assert_eq!(find_listen_address(&["--reset", "--listen", "[::1]:80"]), Some("[::1]:80"));
        assert_eq!(find_listen_address(&["--listen=127.0.0.1:0"]), Some("127.0.0.1:0"));
        assert_eq!(find_listen_address(&["--reset"]), None);
    }

    #[test]
    fn a_busy_port_is_refused_with_a_way_to_choose_another() {
        let occupant = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = occupant.local_addr().unwrap().to_string();
        let failure = check_address(&address).unwrap_err().to_string();
        assert!(failure.contains(&address) && failure.contains("--listen"), "{failure}");
        assert!(check_address("127.0.0.1:0").is_ok());
    }
}
