//! Records the alert that an incident begins with, and describes it.
//!
//! `related` finds the incident for an alert, and `first_look` investigates it. From then on,
//! `crate::following` reads its rule and its metric.

mod chart;
mod drift_chart;
mod earlier_changes;
mod ending;
mod first_look;
mod lanes;
mod level;
mod lookback;
mod past;
mod ranking;
pub mod related;
mod rescan;
mod rule;
mod scans;
pub(crate) mod scope;
mod service;
mod shared_drawing;
pub(crate) mod webhook_counts;
mod windows;

use crate::analyses::Analyses;
use crate::analyses::calculations::Calculations;
use crate::exports::charts::Charts;
use crate::following::AlertFollower;
use core_services::access::Access;
use core_services::access::source_descriptions::SourceCatalog;
use core_services::analyzer::Analyzer;
use core_services::caches::Caches;
use core_services::commands::Writer;
use core_services::files::Files;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::listing::Summaries;
use core_services::incidents::purge::Purger;
use core_services::queries::Queries;
use core_services::requests::zones::Times;
use core_services::tasks::Tasks;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// Routes alerts to incidents, and takes the first look at them.
#[derive(Clone)]
pub struct Alerts {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub coordination: Coordination,
    pub summaries: Handle<Summaries>,
    pub times: Handle<Times>,
    pub purger: Handle<Purger>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub files: Handle<Files>,
    pub analyzer: Handle<Analyzer>,
    pub queries: Handle<Queries>,
    pub follower: Handle<AlertFollower>,
    pub calculations: Handle<Calculations>,
    pub analyses: Handle<Analyses>,
    pub charts: Handle<Charts>,
    pub memory: Handle<AlertsMemory>,
}

pub struct AlertsMemory {
    lanes: lanes::Lanes,
    windows: windows::RecentWindows,
    ranker: Arc<ranking::Ranker>,
    listings: scope::Listings,
    deliveries: webhook_counts::DeliveryCounts,
}

impl AlertsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self {
            lanes: lanes::Lanes::default(),
            windows: windows::RecentWindows::default(),
            ranker: caches.register(ranking::Ranker::default()),
            listings: scope::Listings::new(caches),
            deliveries: webhook_counts::DeliveryCounts::default(),
        }
    }
}
