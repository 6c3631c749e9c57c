//! Chooses the version of the post-mortem that a request asks for, and exports it.

use super::proofs::{quote_cited_lines, write_cited_lines};
use super::render::render_with_proofs;
use super::versions::find_content;
use super::{ExportFormat, Reports};
use crate::analyses::numbers::MAX_EXPORT_WAIT;
use core_services::failed;
use core_services::parsing::{StoredEvidence, require_reads};
use core_services::requests::actors::signed_in;
use core_services::requests::refusal::refuse;
use ledger::id::{LedgerId, Slug};
use ledger::model::event::Profile;
use ledger::model::publication::{Appendix, restore_edition};
use ledger::model::state::{Published, State};
use ledger::rules::milestone_times;
use report::model::Report;
use report::{NumberPoints, build_report, published};
use service_types::error::ApiError;
use services::caller::Session;
use std::sync::Arc;
use views::proof::Proofs;

const REBUILT: &str = "Rebuilt from the record, so it may differ from what was published";
const OTHER_AUDIENCE_HINT: &str = "Export the post-mortem for that audience, as HTML or Markdown.";

#[derive(Clone, Debug)]
pub struct ExportRequest {
    pub profile: Profile,
    pub format: ExportFormat,
    /// If left at the default, a published version keeps the appendices that it was published with.
    pub appendices: Vec<Appendix>,
    /// Exports a published version, for the audience that it was published for.
    pub version: Option<u32>,
    /// Exports the incident as of this sequence number.
    pub upto: Option<u64>,
    has_chosen_appendices: bool,
    has_cited_lines: bool,
}

impl ExportRequest {
    /// Requests the current post-mortem with the default appendices.
    pub fn new(profile: Profile, format: ExportFormat) -> Self {
        Self {
            profile,
            format,
            appendices: Appendix::defaults(),
            version: None,
            upto: None,
            has_chosen_appendices: false,
            has_cited_lines: false,
        }
    }

    /// Also replaces those of a published version, even if `appendices` are the default ones.
    #[must_use]
    pub fn with_appendices(self, appendices: Vec<Appendix>) -> Self {
        Self { appendices, has_chosen_appendices: true, ..self }
    }

    /// Ends the internal Markdown with every line that a finding or a step picks.
    #[must_use]
    pub fn with_cited_lines(self) -> Self {
        Self { has_cited_lines: true, ..self }
    }

    fn keeps_published_appendices(&self) -> bool {
        !self.has_chosen_appendices && self.appendices == Appendix::defaults()
    }
}

#[derive(Clone, Debug)]
pub struct ExportedFile {
    /// The file's name, without an extension.
    pub name: String,
    /// UTF-8 text, except for [`ExportFormat::Archive`].
    pub content: Vec<u8>,
    /// Says why the document is not ready to send. It is ASCII.
    pub warning: Option<&'static str>,
}

impl ExportedFile {
    /// The HTTP response header that carries the warning.
    pub const WARNING_HEADER: &'static str = "inquest-warning";
}

/// Refuses any other audience for an export that leaves nothing out, such as `"the bundle"`.
pub fn require_internal(profile: Profile, export: &str) -> Result<(), ApiError> {
    if profile == Profile::Internal {
        return Ok(());
    }
    let why = format!("{export} is only for the internal audience");
    Err(refuse("could not export", why, OTHER_AUDIENCE_HINT))
}

impl Reports {
    /// Returns UTF-8 text, except for [`ExportFormat::Archive`].
    pub async fn export_post_mortem(
        &self,
        session: &Session,
        slug: &Slug,
        request: &ExportRequest,
    ) -> Result<Vec<u8>, ApiError> {
        Ok(self.export_post_mortem_file(session, slug, request).await?.content)
    }

    /// Like [`Self::export_post_mortem`], with the file's name and warning.
    pub async fn export_post_mortem_file(
        &self,
        session: &Session,
        slug: &Slug,
        request: &ExportRequest,
    ) -> Result<ExportedFile, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        let version = current.published.iter().find(|known| Some(known.version) == request.version);
        let (state, report, proofs) = match version {
            Some(version) if ![Profile::Internal, version.profile].contains(&request.profile) => {
                let why = "that version was published for another audience";
                return Err(refuse("could not export", why, OTHER_AUDIENCE_HINT));
            }
            Some(version) => {
                let mut state = self.load_earlier_state(&ledger, &current, version.upto).await?;
                restore_edition(&mut state);
                published::restore_customer_text(&mut state);
                let (report, proofs) =
                    self.load_version(&ledger, &current, &state, version, request).await?;
                (Arc::new(state), report, proofs)
            }
            None if request.version.is_some() => return Err(ApiError::Missing),
            None => {
                let state = match request.upto {
                    Some(upto) if upto < current.seq => {
                        Arc::new(self.load_earlier_state(&ledger, &current, upto).await?)
                    }
                    _ => current.clone(),
                };
                let report = self
                    .build_report(&ledger, &state, request.profile, &request.appendices)
                    .await?;
                (state, report, None)
            }
        };
        let profile = report.profile;
        let head = match profile {
            Profile::Internal => self.find_hash(&ledger, state.seq).await?,
            Profile::Management | Profile::Customer => String::new(),
        };
        let exporter = &signed_in(session)?.name.name;
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state: &state };
        let format = request.format;
        let mut content = match &proofs {
            Some(proofs) => {
                render_with_proofs(stored, &report, proofs, format, exporter, &head).await?
            }
            None => self.render_report(&ledger, &state, &report, format, exporter, &head).await?,
        };
        if request.has_cited_lines
            && profile == Profile::Internal
            && request.format == ExportFormat::Markdown
        {
            let quotes = require_reads(async { Ok(quote_cited_lines(stored).await) }).await?;
            content.extend(write_cited_lines(&quotes).into_bytes());
        }
        self.audit.record_export(session, slug, &format!("Post-mortem ({profile:?})")).await?;
        Ok(ExportedFile {
            name: name_file(slug, &state, profile, request.version),
            content,
            warning: report.find_export_warning(&state),
        })
    }

    /// The caller must have checked that the reader may see the incident.
    pub async fn build_report(
        &self,
        ledger: &LedgerId,
        state: &State,
        profile: Profile,
        appendices: &[Appendix],
    ) -> Result<Report, ApiError> {
        let numbers = self.find_export_numbers(ledger, state, profile).await?;
        let names = self.access.load_incident_names(ledger, state).await?;
        let mut report =
            build_report(state, &names, profile, appendices, &numbers).ok_or(ApiError::Missing)?;
        self.title_references(ledger, state, &mut report).await;
        Ok(report)
    }

    /// Returns the stored report with its proofs, or else rebuilds the report from `state`.
    async fn load_version(
        &self,
        ledger: &LedgerId,
        current: &State,
        state: &State,
        version: &Published,
        request: &ExportRequest,
    ) -> Result<(Report, Option<Proofs>), ApiError> {
        let own = published::list_appendices(state);
        let is_as_published = request.keeps_published_appendices()
            || version.profile != Profile::Internal
            || Appendix::sort(&request.appendices) == Appendix::sort(&own);
        if is_as_published && let Some(stored) = find_content(current, version) {
            let mut content = self.read_version(ledger, &stored).await?;
            content.isolate_unknown_markup();
            content.report.update_redactions(current);
            let proofs = content.proofs.into_iter().map(|answer| (answer.request, answer.proof));
            return Ok((content.report, Some(proofs.collect())));
        }
        let appendices = if is_as_published { &own } else { &request.appendices };
        let mut report = self.build_version(ledger, state, version, appendices).await?;
        if current.find_stored_version(version.version).is_some() {
            report.facts.push(("Note".to_owned(), REBUILT.to_owned()));
        } else {
            published::restore_proofs(&mut report, state);
        }
        Ok((report, None))
    }

    pub(super) async fn build_version(
        &self,
        ledger: &LedgerId,
        state: &State,
        version: &Published,
        appendices: &[Appendix],
    ) -> Result<Report, ApiError> {
        let numbers = self.find_export_numbers(ledger, state, version.profile).await?;
        let names = self.access.load_incident_names(ledger, state).await?;
        let mut report = published::build_version(state, &names, version, appendices, &numbers)
            .ok_or(ApiError::Missing)?;
        self.title_references(ledger, state, &mut report).await;
        Ok(report)
    }

    pub(super) async fn find_export_numbers(
        &self,
        ledger: &LedgerId,
        state: &State,
        profile: Profile,
    ) -> Result<NumberPoints, ApiError> {
        match profile {
            Profile::Internal | Profile::Management => {
                self.calculations.find_number_points(ledger, state, MAX_EXPORT_WAIT).await
            }
            Profile::Customer => Ok(NumberPoints::default()),
        }
    }

    async fn load_earlier_state(
        &self,
        ledger: &LedgerId,
        current: &State,
        upto: u64,
    ) -> Result<State, ApiError> {
        let mut earlier = self.incidents.state_after(ledger, upto).await?;
        // Redactions apply to earlier versions too.
        earlier.redactions.clone_from(&current.redactions);
        Ok(earlier)
    }

    async fn find_hash(&self, ledger: &LedgerId, seq: u64) -> Result<String, ApiError> {
        let records =
            self.store.read_after(ledger, seq.saturating_sub(1), 1).await.map_err(failed)?;
        records.first().map(|record| hex::encode(record.hash)).ok_or(ApiError::Missing)
    }
}

/// Distinct names make it harder to send the wrong version. The slug comes from the internal title,
/// so a version that hides internal names gets the day instead, as in `incident-report-2026-12-29-v2`.
fn name_file(slug: &Slug, state: &State, profile: Profile, version: Option<u32>) -> String {
    let hides_names = match profile {
        Profile::Internal => false,
        Profile::Management => !state.aliases.is_empty(),
        Profile::Customer => true,
    };
    let mut name = if hides_names { name_by_day(state) } else { slug.to_string() };
    if profile == Profile::Management && version.is_none() {
        name.push_str("-management");
    }
    match version {
        Some(version) => format!("{name}-v{version}"),
        None => name,
    }
}

fn name_by_day(state: &State) -> String {
    let [onset, ..] = milestone_times(state);
    let opened = state.incident.as_ref().map_or(state.at, |incident| incident.opened.at);
    let start = onset.at.unwrap_or(opened).rfc3339();
    let day: String = start.chars().take_while(|letter| *letter != 'T').collect();
    format!("incident-report-{day}")
}
