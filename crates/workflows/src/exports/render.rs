//! Combines a report with its proofs and images into one file.

use super::Reports;
use super::proofs::ProofOptions;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use core_services::failed;
use core_services::parsing::{
    LargeShare, StoredEvidence, check_reads, hold_memory, read_failed, require_reads,
};
use core_services::renderer::{add_caption, to_standalone_svg};
use futures::FutureExt;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use report::model::Report;
use report::{ImageUrls, ReportExport, ReportMedia};
use service_types::error::ApiError;
use sources::memory::MAX_ORDINARY_BODY_BYTES;
use std::collections::BTreeSet;
use std::io;
use views::proof::{ProofContent, Proofs};

const STYLE: &str = concat!(
    include_str!("../../../../style/tokens.css"),
    include_str!("../../../../style/export.css"),
    include_str!("../../../../style/features/markdown.css"),
    include_str!("../../../../style/features/document.css"),
    include_str!("../../../../style/features/proof.css"),
    include_str!("../../../../style/features/report.css"),
    include_str!("../../../../style/features/figures.css"),
    include_str!("../../../../style/features/leadership-chart.css"),
);
const IMAGE_TYPES: [&str; 4] = ["png", "jpeg", "webp", "gif"];
/// Images beyond this total are exported as their description.
const MAX_IMAGE_BYTES: u64 = 32 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    /// Text only.
    Markdown,
    /// One self-contained file.
    Html,
    /// A tar archive of the Markdown with its charts and images.
    Archive,
}

impl Reports {
    /// Returns UTF-8 text, except for [`ExportFormat::Archive`]. `head` is the hex hash of the last
    /// event, or empty to omit it. Fails if the evidence store does, because the report would be
    /// incomplete.
    pub async fn render_report(
        &self,
        ledger: &LedgerId,
        state: &State,
        report: &Report,
        format: ExportFormat,
        exporter: &str,
        head: &str,
    ) -> Result<Vec<u8>, ApiError> {
        let has_files = format == ExportFormat::Archive;
        let options =
            ProofOptions { needs_svg: has_files, ..ProofOptions::for_report(report, state) };
        let requests = report.list_proof_requests();
        // A proof may wait for another task's, so the memory for images is not held yet.
        let proofs =
            require_reads(self.load_proofs(ledger, state, &requests, options).map(Ok)).await?;
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        render_with_proofs(stored, report, &proofs, format, exporter, head).await
    }
}

pub(super) async fn render_with_proofs(
    stored: StoredEvidence<'_>,
    report: &Report,
    proofs: &Proofs,
    format: ExportFormat,
    exporter: &str,
    head: &str,
) -> Result<Vec<u8>, ApiError> {
    hold_memory(async {
        let images = if format == ExportFormat::Markdown {
            Images::default()
        } else {
            let ids = list_images(report, stored.state, proofs);
            require_reads(Images::load(stored, ids, format).map(Ok)).await?
        };
        let media = ReportMedia::new(proofs, &images.urls);
        let export = ReportExport::new(exporter, head, format == ExportFormat::Archive);
        match format {
            ExportFormat::Markdown => Ok(report.to_markdown(media, export).into_bytes()),
            ExportFormat::Html => Ok(report.to_html(media, export, STYLE).into_bytes()),
            ExportFormat::Archive => {
                let markdown = report.to_markdown(media, export);
                pack_report(report, &markdown, proofs, &images).map_err(failed)
            }
        }
    })
    .await
}

/// The images in the report's texts, and those that are proofs.
fn list_images(report: &Report, state: &State, proofs: &Proofs) -> Vec<EvidenceId> {
    let images = proofs.values().filter(|proof| proof.content == ProofContent::Picture);
    let mut ids: BTreeSet<_> = report.list_images(state).into_iter().collect();
    ids.extend(images.map(|proof| proof.evidence));
    ids.into_iter().collect()
}

fn pack_report(
    report: &Report,
    markdown: &str,
    proofs: &Proofs,
    images: &Images,
) -> io::Result<Vec<u8>> {
    let mut archive = Archive::new(markdown)?;
    for (path, svg) in report.list_chart_files(proofs) {
        archive.add(&path, svg.as_bytes())?;
    }
    archive.add_drawings(report.list_drawing_files(), &report.title)?;
    archive.finish(&images.files)
}

#[derive(Default)]
struct Images {
    urls: ImageUrls,
    /// The path and content of each image in an archive.
    files: Vec<(String, Vec<u8>)>,
}

impl Images {
    async fn load(stored: StoredEvidence<'_>, ids: Vec<EvidenceId>, format: ExportFormat) -> Self {
        let StoredEvidence { blobs, ledger, state } = stored;
        let sizes = ids.iter().filter_map(|id| state.find_blob(*id)).map(|raw| raw.size_bytes);
        // The document holds several copies of each image while it is rendered.
        let _share = if sizes.sum::<u64>() > MAX_ORDINARY_BODY_BYTES {
            LargeShare::reserve(ledger).await.ok()
        } else {
            None
        };
        let mut images = Self::default();
        let mut budget = MAX_IMAGE_BYTES;
        for id in ids {
            if let Some(raw) = state.find_blob(id)
                && raw.size_bytes <= budget
                && let Some(kind) = raw.media_type.strip_prefix("image/")
                && IMAGE_TYPES.contains(&kind)
                && check_reads().is_ok()
                && let Ok(bytes) = blobs.read(ledger, &raw.body).await.map_err(read_failed)
            {
                budget -= raw.size_bytes;
                images.add(id, kind, bytes, format);
            }
        }
        images
    }

    fn add(&mut self, id: EvidenceId, kind: &str, bytes: Vec<u8>, format: ExportFormat) {
        let url = if format == ExportFormat::Archive {
            let path = format!("images/{id}.{kind}");
            self.files.push((path.clone(), bytes));
            path
        } else {
            format!("data:image/{kind};base64,{}", BASE64_STANDARD.encode(bytes))
        };
        self.urls.insert(id, url);
    }
}

/// A tar archive of the Markdown and the files that it links to.
struct Archive(tar::Builder<Vec<u8>>);

impl Archive {
    fn new(markdown: &str) -> io::Result<Self> {
        let mut archive = Self(tar::Builder::new(Vec::new()));
        archive.add("post-mortem.md", markdown.as_bytes())?;
        Ok(archive)
    }

    fn add(&mut self, path: &str, bytes: &[u8]) -> io::Result<()> {
        let mut header = tar::Header::new_ustar();
        header.set_mode(0o644);
        header.set_size(bytes.len() as u64);
        self.0.append_data(&mut header, path, bytes)
    }

    fn add_drawings<'a>(
        &mut self,
        drawings: impl IntoIterator<Item = (String, &'a str)>,
        title: &str,
    ) -> io::Result<()> {
        for (path, svg) in drawings {
            let captioned = add_caption(svg, "Times are UTC.", title);
            self.add(&path, to_standalone_svg(&captioned).as_bytes())?;
        }
        Ok(())
    }

    fn finish(mut self, images: &[(String, Vec<u8>)]) -> io::Result<Vec<u8>> {
        for (path, bytes) in images {
            self.add(path, bytes)?;
        }
        self.0.into_inner()
    }
}
