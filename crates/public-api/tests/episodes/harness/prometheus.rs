//! A real Prometheus that holds a row's series. It runs only while recording.

use super::locate;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};

pub struct Prometheus {
    pub url: String,
    pub notifications: Vec<Notification>,
    script: Child,
}

/// What Alertmanager would send, and at which Unix time.
#[derive(Clone, Serialize, Deserialize)]
pub struct Notification {
    pub at: i64,
    pub body: Value,
}

#[derive(Deserialize)]
struct Ready {
    url: String,
    notifications: Vec<Notification>,
}

impl Prometheus {
    pub fn start(input: &str) -> Self {
        let mut script = Command::new("node")
            .arg(locate("tests/support/serve-case.mjs"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("recording needs Node.js");
        writeln!(script.stdin.as_mut().unwrap(), "{input}").unwrap();
        let line = BufReader::new(script.stdout.take().unwrap()).lines().next();
        let line = line.expect("Prometheus is missing or has refused the row, as printed above");
        let Ready { url, notifications } = serde_json::from_str(&line.unwrap()).unwrap();
        Self { url, notifications, script }
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        // Waiting closes the script's input, which ends it. An error means that it has ended already.
        let _ = self.script.wait();
    }
}
