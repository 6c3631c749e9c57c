//! Serves pages from a fixed incident, to test the HTML that is sent before hydration.

use super::incident::{NOW, WINDOW, state};
use api::backend::{Backend, IncidentSnapshot, Session};
use api::error::ApiError;
use api::records::{
    AsOf, DemoPerson, EffectForm, Frame, Health, Hits, Incidents, JoinLink, LeadershipPage,
    LeadershipParams, LeadershipQueryForm, LogEnd, Me, ParsedPaste, QueueMapPage, QueueMapParams,
    QueueMapQueryForm, QueueMapSubmission, RedactForm, RedactionScope, ResultContent, ResultView,
    RunForm, RunStarted, SeriesRow, SourceCard, TimelineImportForm, TimestampedEntries,
    UploadToken,
};
use app::App;
use app::routes::Parts;
use app::shell::shell;
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{Request, StatusCode};
use evidence::query::{Query, QuerySpec, SourceKind};
use evidence::reading::{Line, Total};
use evidence::time::{Micros, Window, Zone};
use ledger::id::{ActionId, ActorId, CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::model::command::{Command, CommandResult};
use ledger::model::event::{Effect, Role};
use ledger::replay::ratings::Ratings;
use leptos::config::LeptosOptions;
use leptos::prelude::{provide_context, use_context};
use leptos_axum::{LeptosRoutes, generate_route_list_with_exclusions_and_ssg_and_context};
use std::sync::{Arc, LazyLock};
use tokio::runtime::Runtime;
use tower::ServiceExt;

static PAGES: LazyLock<Router> = LazyLock::new(|| {
    let options = LeptosOptions::builder()
        .output_name("inquest")
        .site_root(".")
        .site_pkg_dir("pkg/test")
        .build();
    let context = || {
        provide_context(Arc::new(FixedBackend) as Arc<dyn Backend>);
        let request = use_context::<axum::http::request::Parts>();
        if let Some(parts) = request.and_then(|mut request| request.extensions.remove::<Parts>()) {
            provide_context(parts);
        }
    };
    let (pages, _) = generate_route_list_with_exclusions_and_ssg_and_context(App, None, context);
    let router: Router<LeptosOptions> = Router::new();
    let document = {
        let options = options.clone();
        move || shell(options.clone(), "test")
    };
    router.leptos_routes_with_context(&options, pages, context, document).with_state(options)
});

/// All tests share one runtime, as all requests do in the server.
static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().unwrap());

/// Requests a page as `user` and returns the status and the HTML without hydration markers.
/// An empty `user` is not signed in.
pub fn get(user: &str, path: &str) -> (StatusCode, String) {
    let (status, html) = RUNTIME.block_on(fetch(build_request(user, path)));
    (status, html.replace("<!>", "").replace("<!---->", ""))
}

/// Requests a page from a build with the given wasm modules, and keeps the hydration markers.
pub fn get_from_build(parts: Parts, path: &str) -> String {
    let mut request = build_request("", path);
    request.extensions_mut().insert(parts);
    RUNTIME.block_on(fetch(request)).1
}

fn build_request(user: &str, path: &str) -> Request<Body> {
    let mut request = Request::get(path).body(Body::empty()).unwrap();
    request.extensions_mut().insert(Session {
        me: (!user.is_empty()).then(|| me(user)),
        only: None,
        zone: None,
    });
    request
}

async fn fetch(request: Request<Body>) -> (StatusCode, String) {
    let response = PAGES.clone().oneshot(request).await.unwrap();
    let status = response.status();
    let html =
        String::from_utf8(to_bytes(response.into_body(), usize::MAX).await.unwrap().to_vec())
            .unwrap();
    (status, html)
}

/// Like [`get`], but asserts status 200.
pub fn page(user: &str, path: &str) -> String {
    let (status, html) = get(user, path);
    assert_eq!(status, StatusCode::OK, "{path}");
    html
}

/// Returns the HTML from `from` up to the next `to`.
pub fn extract<'a>(html: &'a str, from: &str, to: &str) -> &'a str {
    let start = html.find(from).unwrap_or_else(|| panic!("the page has no {from}"));
    let rest = &html[start..];
    &rest[..rest.find(to).unwrap_or_else(|| panic!("nothing ends {from}"))]
}

fn me(user: &str) -> Me {
    let actor = Actor {
        id: ActorId(user.into()),
        nature: ActorKind::Person,
        via: AuthMethod::Account { admin: false },
    };
    Me { actor, name: Name { name: user.into(), by_link: false, agent: false } }
}

/// A read-only backend with one incident. It implements the released trait, which the pages must
/// still accept as context.
struct FixedBackend;

fn source(name: &str, kind: SourceKind) -> SourceCard {
    SourceCard {
        name: name.into(),
        kind,
        build: Some("Prometheus 3.16.0".into()),
        recording: false,
        index: if kind == SourceKind::Search { "kafka-*".into() } else { String::new() },
        time_field: "@timestamp".into(),
        policy: vec![("Longest window".into(), "24 h".into())],
        max_points: 11_000,
        health: Health::Answers { millis: 400, at: NOW, skew_millis: None },
        line: Vec::new(),
    }
}

#[async_trait::async_trait]
impl Backend for FixedBackend {
    fn now(&self) -> Micros {
        NOW
    }

    fn zone(&self, _: &str, _: Micros) -> Option<Zone> {
        None
    }

    async fn timed(
        &self,
        _: &Session,
        _: &Slug,
        _: EvidenceId,
        _: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        Err(ApiError::Missing)
    }

    async fn take_over(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }

    async fn feed_timeline(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }

    async fn incidents(&self, _: &Session) -> Result<Incidents, ApiError> {
        Err(ApiError::Missing)
    }

    async fn enter(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError> {
        let me = session.me.clone().ok_or(ApiError::SignIn)?;
        let state = state();
        let names = Names(
            ["ana", "cora", "ben"]
                .map(|name| {
                    (ActorId(name.into()), Name { name: name.into(), by_link: false, agent: false })
                })
                .into(),
        );
        let frame = Frame {
            slug: slug.clone(),
            header: ledger::view::header::header(&state, &names, &me.actor.id)
                .ok_or(ApiError::Missing)?,
            me,
            streams: state
                .streams
                .iter()
                .map(|stream| (stream.key.clone(), stream.name.clone()))
                .collect(),
            seq: state.seq,
            as_of: at.map(|at| AsOf::new(at, &state, &state)),
            log: LogEnd { seq: state.seq, at: state.at },
            command_seed: "seed".into(),
            now: NOW,
            zone: None,
            sources: vec![
                source("prometheus-main", SourceKind::Prometheus),
                source("search-main", SourceKind::Search),
            ],
            build: "test".into(),
            demo: Vec::new(),
        };
        let state = Arc::new(state);
        Ok(IncidentSnapshot { frame, state: state.clone(), now: state, names: Arc::new(names) })
    }

    async fn state_after(
        &self,
        _: &Session,
        _: &Slug,
        _: u64,
    ) -> Result<ledger::model::state::State, ApiError> {
        Err(ApiError::Missing)
    }

    async fn search(&self, _: &Session, _: &str) -> Result<Hits, ApiError> {
        Err(ApiError::Missing)
    }

    async fn redaction(
        &self,
        _: &Session,
        _: &Slug,
        _: RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        Err(ApiError::Missing)
    }

    async fn redact(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: RedactForm,
    ) -> Result<RedactionScope, ApiError> {
        Err(ApiError::Missing)
    }

    async fn leadership(
        &self,
        _: &Session,
        _: &Slug,
        _: &ledger::model::state::State,
        _: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        Err(ApiError::Missing)
    }

    async fn take_leadership(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        Err(ApiError::Missing)
    }

    async fn queue_map(
        &self,
        _: &Session,
        _: &Slug,
        _: &ledger::model::state::State,
        _: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError> {
        Err(ApiError::Missing)
    }

    async fn take_queue_map(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        Err(ApiError::Missing)
    }

    async fn ratings(&self, _: &Session, _: &Slug) -> Result<Ratings, ApiError> {
        Ok(Ratings::default())
    }

    async fn result(
        &self,
        _: &Session,
        _: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError> {
        let holds = match evidence.0 {
            1 => ResultContent::Series {
                rows: vec![row()],
                total: 1,
                chart: true,
                by_time: None,
                times: 0,
            },
            5 => ResultContent::Lines {
                lines: vec![line()],
                total: Total::AtLeast(10_000),
                zoned: true,
            },
            4 => return Err(ApiError::Failed { reference: "4711".into() }),
            _ => ResultContent::Nothing,
        };
        let curl = Some("curl -G $PROMETHEUS/api/v1/query_range".to_owned());
        Ok(ResultView {
            evidence,
            holds,
            sentence: String::new(),
            raw_head: "{}".into(),
            raw_bytes: 18_412,
            curl,
            link_out: None,
            sha256: Some("51b7fa03".into()),
        })
    }

    async fn effect(&self, _: &Session, _: &Slug, _: EffectForm) -> Result<Effect, ApiError> {
        Err(ApiError::Missing)
    }

    async fn measure(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: ActionId,
        _: (EvidenceId, EvidenceId),
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }

    async fn moved(
        &self,
        _: &Session,
        _: &Slug,
        _: EvidenceId,
        _: (Window, Window),
    ) -> Result<String, ApiError> {
        Err(ApiError::Missing)
    }

    async fn read_paste(
        &self,
        _: &Session,
        _: Option<&Slug>,
        _: &str,
    ) -> Result<ParsedPaste, ApiError> {
        let query = Query {
            ask: QuerySpec::PromqlRange {
                text: "pasted_query".into(),
                step_secs: 60,
                piece_secs: None,
            },
            window: WINDOW,
        };
        Ok(ParsedPaste::Query {
            source: None,
            stream: Some("metrics".into()),
            query: Box::new(query),
            notes: vec!["The window was made absolute.".into()],
        })
    }

    async fn open(&self, _: &Session, _: CommandId, _: Command) -> Result<Slug, ApiError> {
        Err(ApiError::Missing)
    }

    async fn execute(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: Command,
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }

    async fn run(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: RunForm,
    ) -> Result<RunStarted, ApiError> {
        Err(ApiError::Missing)
    }

    async fn cancel(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: EvidenceId,
    ) -> Result<(), ApiError> {
        Err(ApiError::Missing)
    }

    async fn add_bytes(
        &self,
        _: &Session,
        _: &Slug,
        _: CommandId,
        _: Command,
        _: &str,
        _: &[u8],
    ) -> Result<CommandResult, ApiError> {
        Err(ApiError::Missing)
    }

    async fn join_link(
        &self,
        _: &Session,
        _: &Slug,
        _: Role,
        _: u32,
    ) -> Result<JoinLink, ApiError> {
        Err(ApiError::Missing)
    }

    async fn upload_token(
        &self,
        _: &Session,
        _: &Slug,
        _: &StreamKey,
        _: u32,
    ) -> Result<UploadToken, ApiError> {
        Err(ApiError::Missing)
    }

    async fn end_upload_tokens(
        &self,
        _: &Session,
        _: &Slug,
        _: &StreamKey,
    ) -> Result<u64, ApiError> {
        Err(ApiError::Missing)
    }

    async fn sign_in(&self, _: &str, _: &str) -> Result<String, ApiError> {
        Err(ApiError::Missing)
    }

    async fn sign_out(&self, _: &str) {}

    async fn join(&self, _: &str, _: &str) -> Result<(String, Slug), ApiError> {
        Err(ApiError::Missing)
    }

    async fn become_person(&self, _: &str) -> Result<String, ApiError> {
        Err(ApiError::Missing)
    }

    async fn demo_people(&self) -> Vec<DemoPerson> {
        Vec::new()
    }
}

fn row() -> SeriesRow {
    let text = |text: &str| text.to_owned();
    SeriesRow {
        name: text("{pod=\"broker-a\"}"),
        points: 2,
        lowest: text("0.68"),
        highest: text("0.75"),
        last: text("0.75"),
        odd: 0,
        gaps: 0,
    }
}

fn line() -> Line {
    Line {
        index: 1,
        at: Some(WINDOW.start),
        message: "Timeout of 240000 ms".into(),
        fields: vec![("level".into(), "WARN".into())],
        origin: ("kafka-2026.09.10".into(), "a1".into()),
    }
}
