"""An autograder for Classroom 50, which runs it in the student's repository. See docs/teach/grading.md."""

import subprocess
import sys
import tempfile
from pathlib import Path

WORKSHOP = "https://github.com/OWNER/NAME.git"  # a public copy of the whole workshop
OPTIONS = ["--projects", "1-7", "--on", "reference"]

student = Path.cwd()
if (student / "projects/python").is_dir() or (student / "projects/go").is_dir():
    OPTIONS.append("--trust")  # these languages need it, and this machine is the student's own

with tempfile.TemporaryDirectory() as folder:
    work = Path(folder)
    subprocess.run(["git", "clone", "--quiet", "--depth", "1", WORKSHOP, work / "workshop"], check=True)
    subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=work / "workshop", check=True)

    (work / "list.tsv").write_text(f"student\t{student}\n")
    output = ["--out", work / "grades", "--classroom50", student / "result.json"]
    graded = subprocess.run(["npx", "workshop", "grade", work / "list.tsv", *output, *OPTIONS], cwd=work / "workshop")

    feedback = work / "grades/students/student/feedback.md"
    if feedback.exists():
        (student / "release-body.md").write_bytes(feedback.read_bytes())
    sys.exit(graded.returncode)
