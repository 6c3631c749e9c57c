//! The data of the Thread dumps page.

use evidence::reading::Table;
use evidence::time::Micros;
use ledger::id::{EvidenceId, PredictionId, StreamKey};
use serde::{Deserialize, Serialize};

/// A series of dumps that were taken from one process within minutes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DumpComparison {
    /// Every series in the incident: the key of its first dump, and its label.
    pub series: Vec<(String, String)>,
    /// The number of dumps, their spacing, and whether the lock changes.
    pub caption: String,
    pub dumps: Vec<DumpCard>,
    pub details: DumpDetails,
    /// The waiting and running threads of each pool in each dump.
    pub pool_changes: Table,
    /// Busy threads with the same stack in every dump.
    pub unchanged: Table,
    /// The suggested text of a finding.
    pub finding: String,
    pub stream: StreamKey,
}

impl DumpComparison {
    /// What a runtime that names no locks calls its threads, in the plural.
    pub fn name_threads(&self) -> Option<&str> {
        let lock = self.dumps.first()?.lock.as_ref()?;
        lock.id.is_empty().then_some(lock.pool.as_str())
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DumpCard {
    /// `E-5`, or `E-5.2` for the second dump in that file.
    pub key: String,
    pub evidence: EvidenceId,
    pub title: String,
    pub line: u32,
    pub taken_at: Option<Micros>,
    pub threads: usize,
    pub shows_locks: bool,
    /// The lock with the most waiters.
    pub lock: Option<LockSummary>,
    /// The threads of each deadlock.
    pub deadlocks: Vec<Vec<String>>,
    pub warnings: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LockSummary {
    /// Empty if the runtime names no locks. The counts then cover all waiting threads.
    pub id: String,
    /// What to call the threads of the pool with the most waiters.
    pub pool: String,
    pub pool_size: usize,
    pub pool_waiters: usize,
    pub other_waiters: usize,
    pub is_holder_in_pool: bool,
    /// A thread name, or why it is unknown.
    pub holder: String,
    pub holder_frame: Option<String>,
}

/// The selected dump.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DumpDetails {
    pub key: String,
    pub evidence: EvidenceId,
    /// The most common stack of the threads that wait for the worst lock.
    pub waiters: Option<MarkedStack>,
    pub holder: Option<MarkedStack>,
    pub prediction: Option<FramePrediction>,
    pub locks: Table,
    pub pools: Vec<PoolRow>,
    pub stacks: Vec<StackRow>,
    /// The number of distinct stacks that `stacks` leaves out.
    pub omitted_stacks: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MarkedStack {
    pub caption: String,
    pub line: u32,
    /// Innermost first. See [`name_frame`].
    pub frames: Vec<String>,
    /// The index of the frame that matters most.
    pub marked: Option<usize>,
}

/// The frames that a prediction named before the dump was taken.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FramePrediction {
    pub id: PredictionId,
    pub at: Micros,
    pub matched: Vec<String>,
    pub missing: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PoolRow {
    pub name: String,
    pub threads: usize,
    pub waiting: usize,
    pub running: usize,
    pub idle: usize,
}

/// Threads with identical stacks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StackRow {
    pub activity: Activity,
    pub count: usize,
    /// The first of the threads.
    pub names: Vec<String>,
    pub line: u32,
    /// The innermost frame outside the JDK.
    pub title: String,
    /// Innermost first. See [`name_frame`].
    pub frames: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Activity {
    Waiting,
    Running,
    Idle,
    Unknown,
}

/// A frame is a function without its package, followed by ` (PATH:LINE)` if those are known.
pub fn name_frame(frame: &str) -> &str {
    frame.split_once(" (").map_or(frame, |(name, _)| name)
}
