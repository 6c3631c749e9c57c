//! Records the demo's responses from the lab, and writes `server/demo/recording`. Run it with
//! `cargo xtask lab record`, then rebuild the server.

use lab::Lab;
use lab::jaeger::Jaeger;
use server::demo;
use sources::Sources;
use sources::clock::Clock;
use sources::config::Config;
use sources::recording::record;
use std::error::Error;
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

const RECORDINGS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/demo/recording");
const CONVOY_SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/lab/convoy/record.mjs");
const TICKETS_SCRIPT: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/lab/tickets/record.mjs");
/// A recording is embedded, so it adds to the size of every download.
const MAX_BYTES: usize = 2_800_000;
const ZSTD_LEVEL: i32 = 19;
/// The same log lines recur in responses that are up to 2^27 bytes apart.
const TICKETS_WINDOW_LOG: u32 = 27;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    record_convoy(tempfile::tempdir()?.path()).await?;
    record_tickets(tempfile::tempdir()?.path())
}

/// Runs every query in the stories. A script then submits the stories' forms to a server.
async fn record_convoy(folder: &Path) -> Result<(), Box<dyn Error>> {
    let queries = demo::queries()?;
    println!("starting the lab with the lock convoy");
    let lab = Lab::start(folder)?;
    let config = Config::parse(&lab.config_toml(), &folder.join("inquest.toml"), &|_| None)?;
    let sources = Sources::new(&config.sources, Clock::system())?;
    let plain = folder.join("recording.jsonl");
    record(&sources, &queries, &plain).await?;
    run_script(CONVOY_SCRIPT, folder, &lab.config_toml(), &lab)?;
    let lines = [fs::read(&plain)?, fs::read(folder.join("responses.jsonl"))?].concat();
    save("lock-convoy.jsonl.zst", &zstd::encode_all(lines.as_slice(), ZSTD_LEVEL)?)?;
    save("lock-convoy-forms.jsonl", &fs::read(folder.join("forms.jsonl"))?)
}

/// The ticket shop's requests depend on earlier results, so a script makes them through a server.
fn record_tickets(folder: &Path) -> Result<(), Box<dyn Error>> {
    println!("starting the lab with the ticket shop");
    let lab = Lab::start_tickets(folder)?;
    let jaeger = Jaeger::start_tickets(&folder.join("jaeger"))?;
    let sources = format!("{}\n{}", lab.config_toml(), jaeger.config_toml());
    run_script(TICKETS_SCRIPT, folder, &sources, &lab)?;
    let mut encoder = zstd::Encoder::new(Vec::new(), ZSTD_LEVEL)?;
    encoder.long_distance_matching(true)?;
    encoder.window_log(TICKETS_WINDOW_LOG)?;
    let plain = fs::read(folder.join("tickets.jsonl"))?;
    // With the size, a reader allocates no more than it needs.
    encoder.set_pledged_src_size(Some(plain.len() as u64))?;
    encoder.write_all(&plain)?;
    save("tickets.jsonl.zst", &encoder.finish()?)?;
    save("tickets-head.jsonl", &fs::read(folder.join("tickets-head.jsonl"))?)
}

/// Runs a Node script that queries `sources` through a server, and writes its files to `folder`.
fn run_script(script: &str, folder: &Path, sources: &str, lab: &Lab) -> Result<(), Box<dyn Error>> {
    let config = folder.join("inquest.toml");
    fs::write(&config, sources)?;
    let mut node = Command::new("node");
    node.arg(script).arg(folder);
    node.env("INQUEST_CONFIG", config).env("LAB_PROMETHEUS", &lab.prometheus_url);
    if node.status()?.success() { Ok(()) } else { Err(format!("{script} failed").into()) }
}

fn save(name: &str, bytes: &[u8]) -> Result<(), Box<dyn Error>> {
    let size = bytes.len();
    if size > MAX_BYTES {
        let limit = format!("at most {MAX_BYTES} are embedded; record fewer queries");
        return Err(format!("{name} has {size} bytes, but {limit}").into());
    }
    fs::write(Path::new(RECORDINGS).join(name), bytes)?;
    println!("wrote {name} ({size} bytes)");
    Ok(())
}
