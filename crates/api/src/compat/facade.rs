//! The released `Backend` trait, which [`Services`] replaces.

use crate::administration::Administration;
use crate::analyses::Analyses;
use crate::backend::{IncidentSnapshot, Session};
use crate::calculations::{Catalog, NewCalculation};
use crate::charts::{ChartCards, LeadershipDashboard, ProofSize};
use crate::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use crate::error::ApiError;
use crate::explore::Explorer;
use crate::files::Files;
use crate::metrics::{MetricListing, MetricSearch};
use crate::numbers::Numbers;
use crate::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use crate::records::{
    ActiveLink, DemoPerson, EffectForm, Hits, IncidentPage, IncidentSummary, Incidents, JoinLink,
    LeadershipPage, LeadershipParams, LeadershipQueryForm, ParsedPaste, QueueMapPage,
    QueueMapParams, QueueMapQueryForm, QueueMapSubmission, RedactForm, RedactionScope, ResultView,
    RunForm, RunStarted, TimelineImportForm, TimestampedEntries, UploadToken,
};
use crate::results::{BaselineWindow, ComparisonView, HistogramView};
use crate::services::{self, Services};
use crate::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::time::{Micros, Window, Zone};
use ledger::id::{
    ActionId, AnyId, CommandId, EvidenceId, HypothesisId, RetractionId, Slug, StreamKey,
};
use ledger::model::command::{Command, CommandResult};
use ledger::model::event::{Effect, Role};
use ledger::model::state::State;
use ledger::replay::ratings::Ratings;
use ledger::view::paging::PageRequest;
use ledger::view::steps::StepsView;
use std::sync::Arc;

type Result<T> = std::result::Result<T, ApiError>;

/// Declares [`Backend`] and converts it to and from [`Services`]. Each entry is a released
/// signature, the name of its successor, and its default if it has one.
macro_rules! facade {
    (
        $(fn $getter:ident(&self $(, $key:ident: $key_type:ty)*)
            -> $value:ty as $new_getter:ident $fallback:tt)*
        $(impl $service:ident {
            $(async fn $old:ident(&$this:ident $(, $arg:ident: $arg_type:ty)*)
                -> $output:ty as $new:ident $default:tt)*
        })*
    ) => {
        #[doc(hidden)]
        #[expect(unused_variables, reason = "most defaults ignore their arguments")]
        #[async_trait]
        pub trait Backend: Send + Sync + 'static {
            $(fn $getter(&self $(, $key: $key_type)*) -> $value $fallback)*
            $($(async fn $old(&$this $(, $arg: $arg_type)*) -> $output $default)*)*
        }

        // Generic, so that it is compiled only into programs that use it.
        #[async_trait]
        impl<T: Services + 'static> Backend for T {
            $(fn $getter(&self $(, $key: $key_type)*) -> $value {
                Services::$new_getter(self $(, $key)*)
            })*
            $($(async fn $old(&self $(, $arg: $arg_type)*) -> $output {
                services::$service::$new(self $(, $arg)*).await
            })*)*
        }

        impl Services for Adapter {
            $(fn $new_getter(&self $(, $key: $key_type)*) -> $value {
                self.0.$getter($($key),*)
            })*
        }

        $(#[async_trait]
        impl services::$service for Adapter {
            $(async fn $new(&self $(, $arg: $arg_type)*) -> $output {
                self.0.$old($($arg),*).await
            })*
        })*
    };
}

facade! {
    fn now(&self) -> Micros as now;
    fn zone(&self, name: &str, around: Micros) -> Option<Zone> as find_zone;
    fn uses_https(&self) -> bool as uses_https { false }
    fn analyses(&self) -> Result<&dyn Analyses> as analyses { Err(ApiError::Missing) }
    fn explorer(&self) -> Result<&dyn Explorer> as explorer { Err(ApiError::Missing) }
    fn files(&self) -> Result<&dyn Files> as files { Err(ApiError::Missing) }
    fn numbers(&self) -> Result<&dyn Numbers> as numbers { Err(ApiError::Missing) }
    fn administration(&self)
        -> Result<&dyn Administration> as administration { Err(ApiError::Missing) }

    impl Authentication {
        async fn sign_in(&self, name: &str, password: &str) -> Result<String> as sign_in;
        async fn sign_out(&self, cookie: &str) -> () as sign_out;
        async fn create_admin(&self, secret: &str, name: &str, password: &str)
            -> Result<String> as create_admin { Err(ApiError::Missing) }
        async fn become_person(&self, person: &str) -> Result<String> as sign_in_as_demo_user;
        async fn demo_people(&self) -> Vec<DemoPerson> as list_demo_users;
    }

    impl Calculations {
        async fn calculate(
            &self, session: &Session, slug: &Slug, command_id: &CommandId, new: NewCalculation
        ) -> Result<EvidenceId> as calculate { Err(ApiError::Missing) }
        async fn describe_tables(&self, session: &Session, slug: &Slug, evidence: &[EvidenceId])
            -> Result<Catalog> as describe_tables { Err(ApiError::Missing) }
    }

    impl Commands {
        async fn open(&self, session: &Session, command_id: CommandId, command: Command)
            -> Result<Slug> as create_incident;
        async fn execute(
            &self, session: &Session, slug: &Slug, command_id: CommandId, command: Command
        ) -> Result<CommandResult> as execute_command;
    }

    impl Effects {
        async fn effect(&self, session: &Session, slug: &Slug, form: EffectForm)
            -> Result<Effect> as parse_effect;
        async fn measure(
            &self, session: &Session, slug: &Slug, command_id: CommandId, action: ActionId,
            windows: (EvidenceId, EvidenceId)
        ) -> Result<CommandResult> as measure_from_results;
        async fn measure_action(
            &self, session: &Session, slug: &Slug, command_id: CommandId, action: ActionId
        ) -> Result<CommandResult> as measure_action { Err(ApiError::Missing) }
        async fn moved(
            &self, session: &Session, slug: &Slug, evidence: EvidenceId, windows: (Window, Window)
        ) -> Result<String> as describe_change;
    }

    impl Exports {
        async fn chart_cards(&self, session: &Session, slug: &Slug, state: &State)
            -> Result<ChartCards> as draw_chart_cards { Ok(ChartCards::default()) }
        async fn steps(
            &self, session: &Session, slug: &Slug, state: &State, id: HypothesisId, size: ProofSize
        ) -> Result<StepsView> as draw_steps { Err(ApiError::Missing) }
        async fn post_mortem_excerpts(&self, session: &Session, slug: &Slug)
            -> Result<Vec<(AnyId, String)>> as load_post_mortem_excerpts { Ok(Vec::new()) }
    }

    impl JoinLinks {
        async fn join_link(&self, session: &Session, slug: &Slug, role: Role, hours: u32)
            -> Result<JoinLink> as create_join_link;
        async fn list_join_links(&self, session: &Session, slug: &Slug)
            -> Result<Vec<ActiveLink>> as list_join_links { Ok(Vec::new()) }
        async fn revoke_join_link(&self, session: &Session, slug: &Slug, link: &str)
            -> Result<()> as revoke_join_link { Err(ApiError::Missing) }
        async fn join(&self, secret: &str, name: &str) -> Result<(String, Slug)> as join_as_guest;
        async fn join_with_account(&self, session: &Session, secret: &str)
            -> Result<Slug> as join_with_account { Err(ApiError::Missing) }
    }

    impl Kafka {
        async fn leadership(
            &self, session: &Session, slug: &Slug, state: &State, ask: LeadershipParams
        ) -> Result<LeadershipPage> as leadership;
        async fn leadership_dashboard(
            &self, session: &Session, slug: &Slug, state: &State, params: LeadershipParams
        ) -> Result<LeadershipDashboard> as leadership_dashboard { Err(ApiError::Missing) }
        async fn consumer_groups(
            &self, session: &Session, slug: &Slug, state: &State, params: ConsumerGroupsParams
        ) -> Result<ConsumerGroupsPage> as consumer_groups { Err(ApiError::Missing) }
        async fn query_consumer_groups(
            &self, session: &Session, slug: &Slug, command_id: CommandId, query: ConsumerGroupsQuery
        ) -> Result<RunStarted> as query_consumer_groups { Err(ApiError::Missing) }
        async fn queue_map(
            &self, session: &Session, slug: &Slug, state: &State, ask: QueueMapParams
        ) -> Result<QueueMapPage> as queue_map;
        async fn take_queue_map(
            &self, session: &Session, slug: &Slug, command_id: CommandId, form: QueueMapQueryForm
        ) -> Result<QueueMapSubmission> as take_queue_map;
        async fn take_leadership(
            &self, session: &Session, slug: &Slug, command_id: CommandId, form: LeadershipQueryForm
        ) -> Result<RunStarted> as take_leadership;
        async fn find_kafka_stream(&self, session: &Session, slug: &Slug)
            -> Result<Option<StreamKey>> as find_kafka_stream { Ok(None) }
    }

    impl Listing {
        async fn incidents(&self, session: &Session) -> Result<Incidents> as list_incidents;
        async fn summarize_incidents(&self, session: &Session)
            -> Result<Vec<IncidentSummary>> as summarize_incidents {
            let summaries =
                self.incidents(session).await?.rows.into_iter().map(|(_, row)| IncidentSummary {
                    private: false,
                    ended: row.closed,
                    row,
                    coordinator: None,
                    chips: Default::default(),
                });
            Ok(summaries.collect())
        }
        async fn site_frame(&self, session: &Session) -> Result<Incidents> as load_site_frame {
            Ok(Incidents { rows: Vec::new(), ..self.incidents(session).await? })
        }
        async fn incident_page(&self, session: &Session, only_open: bool, page: PageRequest)
            -> Result<IncidentPage> as load_incident_page {
            let list = self.site_frame(session).await?;
            let mut incidents = self.summarize_incidents(session).await?;
            incidents.sort_by_key(|incident| incident.ended.is_some());
            let all = incidents.len();
            let open = incidents.partition_point(|one| one.ended.is_none());
            let paging = page.locate(if only_open { open } else { all });
            let incidents = paging.select(incidents).collect();
            Ok(IncidentPage { list, incidents, paging, all, open })
        }
    }

    impl Playbooks {
        async fn playbook_report(
            &self, session: &Session, slug: &Slug, state: &State, selection: RunSelection
        ) -> Result<PlaybookReport> as load_playbook_report { Err(ApiError::Missing) }
        async fn run_checks(
            &self, session: &Session, slug: &Slug, command_id: &CommandId,
            request: &RunChecksRequest
        ) -> Result<Vec<EvidenceId>> as run_checks { Err(ApiError::Missing) }
        async fn file_playbook(
            &self, session: &Session, slug: &Slug, playbook: &str, selection: RunSelection
        ) -> Result<CommandResult> as file_playbook { Err(ApiError::Missing) }
    }

    impl Queries {
        async fn run(&self, session: &Session, slug: &Slug, command_id: CommandId, form: RunForm)
            -> Result<RunStarted> as run_query;
        async fn cancel(
            &self, session: &Session, slug: &Slug, command_id: CommandId, evidence: EvidenceId
        ) -> Result<()> as cancel_query;
        async fn run_baseline(
            &self, session: &Session, slug: &Slug, command_id: &CommandId, evidence: EvidenceId,
            window: &BaselineWindow
        ) -> Result<RunStarted> as run_baseline { Err(ApiError::Missing) }
        async fn diagnose_empty(
            &self, session: &Session, slug: &Slug, command_id: &CommandId, evidence: EvidenceId
        ) -> Result<()> as diagnose_empty { Err(ApiError::Missing) }
        async fn list_recorded_queries(&self, session: &Session, slug: &Slug, stream: &StreamKey)
            -> Result<Vec<Query>> as list_recorded_queries { Ok(Vec::new()) }
        async fn browse_metrics(
            &self, session: &Session, slug: &Slug, stream: &StreamKey, search: MetricSearch
        ) -> Result<MetricListing> as browse_metrics { Err(ApiError::Missing) }
        async fn read_paste(&self, session: &Session, slug: Option<&Slug>, text: &str)
            -> Result<ParsedPaste> as parse_paste;
    }

    impl Redactions {
        async fn redaction(&self, session: &Session, slug: &Slug, form: RedactForm)
            -> Result<RedactionScope> as preview_redaction;
        async fn redact(
            &self, session: &Session, slug: &Slug, command_id: CommandId, form: RedactForm
        ) -> Result<RedactionScope> as apply_redaction;
    }

    impl Results {
        async fn result(&self, session: &Session, slug: &Slug, evidence: EvidenceId)
            -> Result<ResultView> as load_result;
        async fn read_comparison(
            &self, session: &Session, slug: &Slug, evidence: EvidenceId, baseline: EvidenceId
        ) -> Result<ComparisonView> as read_comparison { Err(ApiError::Missing) }
        async fn read_histogram(&self, session: &Session, slug: &Slug, evidence: EvidenceId)
            -> Result<Option<HistogramView>> as read_histogram { Err(ApiError::Missing) }
    }

    impl Search {
        async fn search(&self, session: &Session, text: &str) -> Result<Hits> as search_incidents;
    }

    impl Snapshots {
        async fn enter(&self, session: &Session, slug: &Slug, at: Option<Micros>)
            -> Result<IncidentSnapshot> as load_snapshot;
        async fn state_after(&self, session: &Session, slug: &Slug, seq: u64)
            -> Result<State> as load_state_after;
        async fn ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings> as load_ratings;
    }

    impl TimelineImports {
        async fn timed(&self, session: &Session, slug: &Slug, evidence: EvidenceId, words: &str)
            -> Result<TimestampedEntries> as list_timestamped_entries;
        async fn take_over(
            &self, session: &Session, slug: &Slug, command_id: CommandId, form: TimelineImportForm
        ) -> Result<CommandResult> as import_into_timeline;
        async fn feed_timeline(
            &self, session: &Session, slug: &Slug, command_id: CommandId, first: EvidenceId
        ) -> Result<CommandResult> as refresh_timeline_feed;
    }

    impl Traps {
        async fn list_traps(&self, session: &Session, slug: &Slug, state: &State)
            -> Result<TrapList> as list_traps { Err(ApiError::Missing) }
        async fn check_draft(&self, session: &Session, slug: &Slug, draft: DraftQuery)
            -> Result<Vec<TrapWarning>> as check_draft { Err(ApiError::Missing) }
        async fn read_trap_warnings(&self, session: &Session, slug: &Slug, evidence: EvidenceId)
            -> Result<Vec<TrapWarning>> as read_trap_warnings { Err(ApiError::Missing) }
        async fn suggest_trap(&self, session: &Session, slug: &Slug, retraction: RetractionId)
            -> Result<TrapSuggestion> as suggest_trap { Err(ApiError::Missing) }
    }

    impl Uploads {
        async fn add_bytes(
            &self, session: &Session, slug: &Slug, command_id: CommandId, command: Command,
            media_type: &str, bytes: &[u8]
        ) -> Result<CommandResult> as add_attachment;
        async fn upload_token(&self, session: &Session, slug: &Slug, stream: &StreamKey, hours: u32)
            -> Result<UploadToken> as create_upload_token;
        async fn end_upload_tokens(&self, session: &Session, slug: &Slug, stream: &StreamKey)
            -> Result<u64> as revoke_upload_tokens;
    }
}

/// Provides the services through a [`Backend`].
struct Adapter(Arc<dyn Backend>);

impl dyn Backend {
    #[doc(hidden)]
    pub fn into_services(self: Arc<Self>) -> Arc<dyn Services> {
        Arc::new(Adapter(self))
    }
}
