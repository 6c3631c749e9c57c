//! Prints progress as `LABEL: event`, and a program's own output as `LABEL | line`.
//!
//! A thread does the writing, so a closed or blocked standard output never delays a revocation.

use regex::Regex;
use std::io::{self, Write};
use std::sync::{Arc, LazyLock, mpsc};
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};

/// A longer line is split, which with `MAX_QUEUED_LINES` bounds the memory that a program can use.
const MAX_LINE_BYTES: u64 = 64 * 1024;
const MAX_QUEUED_LINES: usize = 1000;
/// How long a blocked standard output can delay the exit.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(super) struct Output {
    messages: mpsc::Sender<Message>,
    places: Arc<Semaphore>,
}

enum Message {
    /// A program's line holds its place in the queue until it is written.
    Line {
        text: String,
        place: Option<OwnedSemaphorePermit>,
    },
    Flush(oneshot::Sender<()>),
}

impl Output {
    pub fn start() -> io::Result<Self> {
        let (messages, queue) = mpsc::channel();
        std::thread::Builder::new().spawn(move || {
            for message in queue {
                // The agents go on even if nobody reads their progress.
                match message {
                    Message::Line { text, place } => {
                        let _ = writeln!(io::stdout(), "{}", neutralize(&text));
                        drop(place);
                    }
                    Message::Flush(done) => {
                        let _ = done.send(());
                    }
                }
            }
        })?;
        Ok(Self { messages, places: Arc::new(Semaphore::new(MAX_QUEUED_LINES)) })
    }

    pub fn report(&self, label: &str, event: &str) {
        let _ =
            self.messages.send(Message::Line { text: format!("{label}: {event}"), place: None });
    }

    /// Copies a program's output until it is closed.
    pub async fn relay(self, label: String, pipe: impl AsyncRead + Unpin) {
        let mut reader = BufReader::new(pipe);
        loop {
            let mut line = Vec::new();
            let read = (&mut reader).take(MAX_LINE_BYTES).read_until(b'\n', &mut line).await;
            if matches!(read, Ok(0) | Err(_)) {
                return;
            }
            let text = format!("{label} | {}", String::from_utf8_lossy(&line).trim_end());
            let place = self.places.clone().acquire_owned().await.ok();
            let _ = self.messages.send(Message::Line { text, place });
        }
    }

    pub(crate) async fn flush(&self) {
        let (done, flushed) = oneshot::channel();
        let _ = self.messages.send(Message::Flush(done));
        let _ = tokio::time::timeout(FLUSH_TIMEOUT, flushed).await;
    }
}

/// Makes untrusted text safe for a terminal or a log: drops escape sequences, hides tokens, and
/// replaces the characters that move the cursor, reorder text or begin a line without a label.
pub(super) fn neutralize(text: &str) -> String {
    #[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests")]
    static TOKEN: LazyLock<Regex> = LazyLock::new(|| Regex::new("inq_[A-Za-z0-9_-]{16,}").unwrap());
    let is_unsafe = |character: char| {
        character.is_control() && character != '\t'
            || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let plain = anstream::adapter::strip_str(text).to_string();
    TOKEN.replace_all(&plain, "inq_…").replace(is_unsafe, "\u{fffd}")
}
