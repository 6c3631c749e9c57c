//! Evidence other than query runs.

use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use crate::streams::StreamClue;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use evidence::time::capture_time;
use ledger::id::QuestionId;
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::event::Material;
use serde::{Deserialize, Serialize};
use services::FileService;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "attach_evidence",
            Route::Post("/evidence"),
            Access::Contribute,
            attach_evidence,
        )
        .describe(
            "Record one text, file, code reference or link as evidence, shown as supplied by you. \
                 Thread dumps, logs and Kafka tool output are analyzed: see get_evidence.",
        ),
        Operation::new(
            "create_upload_url",
            Route::Post("/upload-urls"),
            Access::Contribute,
            create_upload_url,
        )
        .describe("For a file too large to write out: get a URL to PUT it to as evidence."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct AttachEvidence {
    /// What it is and where it came from.
    title: String,
    /// Verbatim content, such as a command's output.
    text: Option<String>,
    /// A binary or compressed file of up to 3 MB.
    base64: Option<String>,
    /// The file it came from.
    file_name: Option<String>,
    code: Option<CodeReference>,
    /// Recorded, but never fetched.
    url: Option<String>,
    /// When it was captured. Default: now.
    captured_at: Option<String>,
    /// Its question, such as Q-1.
    #[schema(value_type = Option<String>)]
    question: Option<QuestionId>,
    /// Default: your stream.
    stream: Option<String>,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CodeReference {
    pub repository: String,
    pub commit: String,
    pub path: String,
    #[schema(minimum = 1)]
    pub first_line: Option<u32>,
    #[schema(minimum = 1)]
    pub last_line: Option<u32>,
}

impl CodeReference {
    fn into_material(self) -> Result<Material, Problem> {
        let lines = match (self.first_line, self.last_line.or(self.first_line)) {
            (None, None) => None,
            (Some(first), Some(last)) if (1..=last).contains(&first) => Some((first, last)),
            _ => return Err(Problem::invalid("`first_line` must be from 1 to `last_line`")),
        };
        Ok(Material::Code {
            repository: self.repository,
            commit: self.commit,
            path: self.path,
            lines,
        })
    }
}

async fn attach_evidence(context: Context, input: AttachEvidence) -> Result<Receipt, Problem> {
    let file = input.file_name.map(|name| Material::File { name });
    let (material, content) = match (input.text, input.base64, input.code, input.url, file) {
        (Some(text), None, None, None, file) => {
            (file.unwrap_or(Material::Paste), Some(("text/plain", text.into_bytes())))
        }
        (None, Some(encoded), None, None, Some(file)) => {
            (file, Some(("application/octet-stream", decode_base64(&encoded)?)))
        }
        (None, None, Some(code), None, None) => (code.into_material()?, None),
        (None, None, None, Some(url), None) => {
            (Material::Link { url, why: "added as a reference".to_owned() }, None)
        }
        _ => {
            return Err(Problem::invalid(
                "give exactly one of `text`, `base64` with `file_name`, `code` or `url`",
            ));
        }
    };
    let clue = input.question.map_or(StreamClue::Any, StreamClue::Question);
    let command = Command::Evidence(EvidenceCommand::Add {
        stream: context.choose_stream(input.stream, clue)?.key.clone(),
        title: capture_time::append(
            input.title,
            context.parse_time("captured_at", input.captured_at.as_deref())?,
        ),
        material,
        raw: None,
        question: input.question,
    });
    let Some((media_type, bytes)) = content else {
        return Ok(context.execute(command).await?.into());
    };
    let (session, id) = (context.session(), context.command_id.clone());
    Ok(context
        .engine()
        .files
        .add_attachment(session, &context.slug, id, command, media_type, &bytes)
        .await?
        .into())
}

#[derive(Deserialize, ToSchema)]
struct CreateUploadUrl {
    file_name: String,
    /// Default: your stream.
    stream: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct UploadUrl {
    /// It holds a secret, and needs no other credentials.
    url: String,
    expires_at: String,
    hint: &'static str,
}

async fn create_upload_url(context: Context, input: CreateUploadUrl) -> Result<UploadUrl, Problem> {
    let stream = context.choose_stream(input.stream, StreamClue::Any)?.key.clone();
    let (engine, session) = (context.engine(), context.session());
    let (url, expires) =
        engine.files.create_upload_url(session, &context.slug, &stream, &input.file_name).await?;
    let hint = "Run: curl -sS -T FILE 'URL'. The first line of the reply is the evidence ID.";
    Ok(UploadUrl { url, expires_at: expires.rfc3339(), hint })
}

/// Accepts the line breaks that the `base64` command inserts.
fn decode_base64(text: &str) -> Result<Vec<u8>, Problem> {
    let compact: String = text.split_whitespace().collect();
    BASE64_STANDARD.decode(compact).map_err(|error| Problem::invalid(format!("base64: {error}")))
}
