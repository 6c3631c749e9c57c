use super::*;
use analysis::framework::registry::{Erased, EvidenceStore, Parser, Work};
use async_trait::async_trait;
use evidence::query::{Query, Statement};
use evidence::time::{Micros, TimeContext, Window};
use evidence::traces::BASELINE_SETTING;
use ledger::id::{ActorId, EvidenceId, StreamKey};
use ledger::model::state::{EvidenceKind, Stamp, State};

const WINDOW: Window = Window { start: Micros(0), end: Micros(60_000_000) };

/// An incident whose searches are all pending, so that no body is read.
struct Pending {
    state: State,
    times: TimeContext,
}

impl Pending {
    fn add_scan(&mut self, source: &str, search: Statement) {
        let id = EvidenceId(u32::try_from(self.state.evidence.len()).unwrap() + 1);
        let run = Run {
            source: source.to_owned(),
            query: Query { ask: search.into(), window: WINDOW },
            policy: String::new(),
            rerun_of: None,
            control_of: None,
            progress: Progress::Pending,
        };
        let record = Evidence {
            id,
            stream: StreamKey::from(source),
            question: None,
            recorded: Stamp { seq: id.0.into(), at: WINDOW.end, by: ActorId("ada".to_owned()) },
            no_known_event: None,
            what: EvidenceKind::Run(Box::new(run)),
        };
        self.state.evidence.insert(id, Arc::new(record));
    }
}

#[async_trait]
impl EvidenceStore for Pending {
    fn state(&self) -> &State {
        &self.state
    }

    async fn parse_erased(&self, _: EvidenceId, _: Parser) -> Result<Erased, ApiError> {
        Err(ApiError::Missing)
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        Ok(work())
    }
}

#[async_trait]
impl Context for Pending {
    fn evidence(&self) -> &dyn EvidenceStore {
        self
    }

    fn now(&self) -> Micros {
        WINDOW.end
    }

    fn times(&self) -> &TimeContext {
        &self.times
    }

    async fn analyze_file(
        &self,
        _: EvidenceId,
    ) -> Result<Arc<file_readers::FileAnalysis>, ApiError> {
        Err(ApiError::Missing)
    }

    async fn analyze_files(&self) -> Vec<(EvidenceId, Arc<file_readers::FileAnalysis>)> {
        Vec::new()
    }

    async fn read_progress(&self, _: EvidenceId) -> Option<String> {
        None
    }

    fn remember(&self, _: String, _: Shared) {}

    async fn recall(&self, _: String, _: u64, build: Builder) -> Result<Shared, ApiError> {
        build(self).await
    }
}

#[tokio::test]
async fn an_unreadable_baseline_stops_only_its_own_scan() {
    let mut incident = Pending { state: State::default(), times: TimeContext::new(WINDOW.end) };
    let search = || Statement::new(NAME, SCAN_TEXT);
    incident.add_scan("east", search().try_with(BASELINE_SETTING, &WINDOW).unwrap());
    incident.add_scan("west", search().try_with(BASELINE_SETTING, "yesterday").unwrap());
    let scans = list_scans(&incident).await.unwrap().comparisons;
    let statuses: Vec<_> = scans.iter().map(|scan| (&*scan.source, &scan.status)).collect();
    let stopped = ScanStatus::Stopped("its baseline cannot be read".to_owned());
    assert_eq!(
        statuses,
        [("west", &stopped), ("east", &ScanStatus::Running { done: 0, total: 0 })]
    );
}
