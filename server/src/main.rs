//! Entry point; the commands are in [`server::cli`].

use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    numbers::calculation::enable_workers();
    server::cli::run()
}
