//! Follows an incident after its first look: the metric's current value, the actions and the
//! alert's chart.
//!
//! | Module | Contents |
//! |---|---|

//! | `ongoing` | Whether an incident goes on |
//! | `schedule`, `checks` | When an incident is checked while nobody looks, and what is then done |
//! | `rules`, `episodes` | Recording the rules behind the alerts, and reading them |
//! | `history`, `present` | Reading a metric, and describing its current value |
//! | `kept_steps` | What a reading need not fetch again |
//! | `kafka` | Reading leadership and consumer groups |
//! | `subject`, `rate_limit` | When a viewer's request renews a reading |
//! | `measure`, `effects` | The verdict on an action, and the requests for one |
//! | `chart` | Storing the alert's chart once the incident has moved on |
//! | `impact_end` | When the metric is back in its usual range |
//! | `delegation` | Whose access all this uses |
//!
//! What is left to do follows from the ledger alone, so a restart or another server carries on. Every
//! server checks the incidents that it has loaded, and the first to take an incident's lease does its
//! work.

mod chart;
mod checks;
mod delegation;
pub(crate) mod effects;
mod episodes;
mod history;
mod impact_end;

pub(crate) mod kafka;
mod kept_steps;
mod measure;
mod ongoing;
mod present;
mod rate_limit;
mod rules;
mod schedule;
mod subject;

pub use schedule::Schedule;

pub(crate) use history::QUERY_TIMEOUT;
pub(crate) use kept_steps::KeptSteps;
pub(crate) use ongoing::{is_ongoing, may_fail_until};
pub(crate) use rate_limit::ReadingRateLimits;
pub(crate) use rules::{ask_at, describe_rule, fit_event, write_survey};

use core_services::access::Access;
use core_services::access::source_descriptions::SourceCatalog;
use core_services::caches::Caches;
use core_services::commands::Writer;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::listing::Summaries;
use core_services::queries::Queries;
use core_services::results::Results;
use core_services::tasks::Tasks;
use ledger::id::LedgerId;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// Work that is this much overdue is left to a person, so that an old or imported incident stays as it
/// is.
const MAX_DELAY_SECS: i64 = 6 * 3_600;

/// Follows the incidents of one server.
#[derive(Clone)]
pub struct AlertFollower {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub coordination: Coordination,
    pub summaries: Handle<Summaries>,
    pub schedule: Handle<Schedule>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub results: Handle<Results>,
    pub queries: Handle<Queries>,
    pub memory: Handle<AlertFollowerMemory>,
}

pub struct AlertFollowerMemory {
    rate_limits: ReadingRateLimits,
    kept_steps: Arc<KeptSteps>,
}

impl AlertFollowerMemory {
    pub fn new(caches: &Caches) -> Self {
        Self {
            rate_limits: ReadingRateLimits::default(),
            kept_steps: caches.register(KeptSteps::default()),
        }
    }
}

/// The name of the lease that a server must hold to measure the incident's actions.
fn name_lease(ledger: &LedgerId) -> String {
    format!("following/{ledger}")
}
