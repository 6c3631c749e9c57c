//! The life of a worker. It ends when it exceeds a limit, or when the server does.

use super::PIPE_BYTES;
use super::protocol::{self, Reply, Request};
use crate::calculation::budget::{Budget, measure_resident_bytes};
use crate::calculation::result::Rows;
use crate::calculation::sqlite::Sqlite;
use std::io::{self, BufReader, BufWriter, Write};
use std::os::unix::process::parent_id;
use std::process::exit;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

const CHECK_INTERVAL: Duration = Duration::from_millis(2);

pub(super) fn serve(memory_bytes: usize) -> ! {
    // If the machine runs out of memory, Linux then kills this process instead of the server,
    // unless their control group is killed as a whole.
    let _ = std::fs::write("/proc/self/oom_score_adj", "1000");
    // The requests end with an error when the server closes the pipe.
    let _ = answer_requests(memory_bytes);
    exit(0)
}

fn answer_requests(memory_bytes: usize) -> io::Result<()> {
    let (server, max_bytes) = (parent_id(), measure_resident_bytes() + memory_bytes);
    let mut sqlite = Sqlite::open(memory_bytes).map_err(io::Error::other)?;
    let mut requests = BufReader::with_capacity(PIPE_BYTES, io::stdin().lock());
    let mut spent = Duration::ZERO;
    loop {
        match protocol::read(&mut requests)? {
            Request::Insert(table) => {
                let cells = std::iter::from_fn(|| protocol::read_cell(&mut requests).ok());
                let inserted = sqlite.insert(&table, cells);
                send(&inserted.clone().map(|()| Rows::default()))?;
                // Otherwise the remaining cells would be read as a request.
                inserted.map_err(io::Error::other)?;
            }
            Request::Select(sql, time_limit) => {
                let budget = Budget::start(time_limit.saturating_sub(spent), max_bytes);
                let rows = watch(&budget, server, || sqlite.select(&sql, Arc::new(|| false)));
                spent += budget.elapsed();
                send(&rows)?;
            }
        }
    }
}

/// SQLite cannot be interrupted while it plans or calls a function, so this ends the process.
fn watch(budget: &Budget, server: u32, work: impl FnOnce() -> Reply) -> Reply {
    let (running, finished) = mpsc::channel::<()>();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            while finished.recv_timeout(CHECK_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                if let Some(error) = budget.check() {
                    let _ = send(&Err(error.clone()));
                }
                if budget.exceeded().is_some() || parent_id() != server {
                    exit(0);
                }
            }
        });
        let _running = running;
        work()
    })
}

fn send(reply: &Reply) -> io::Result<()> {
    let mut pipe = BufWriter::with_capacity(PIPE_BYTES, io::stdout().lock());
    protocol::write(&mut pipe, reply)?;
    pipe.flush()
}
