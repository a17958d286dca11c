"""An autograder for Classroom 50, which runs it in the student's repository. See docs/teach/platforms.md."""

import subprocess
import sys
import tempfile
from pathlib import Path

WORKSHOP = "https://github.com/OWNER/NAME.git"  # a public copy of the whole workshop
PROJECTS = "4"  # the projects of this assignment, such as "4" or "2-3"

student = Path.cwd()

with tempfile.TemporaryDirectory() as folder:
    workshop = Path(folder) / "workshop"
    subprocess.run(["git", "clone", "--quiet", "--depth", "1", WORKSHOP, workshop], check=True)
    subprocess.run(["npm", "ci", "--no-audit", "--no-fund"], cwd=workshop, check=True)

    grade = ["npx", "workshop", "grade"]
    subprocess.run(grade, cwd=workshop, check=True)  # creates course/course.yaml, with the default settings
    if (student / "projects/python").is_dir() or (student / "projects/go").is_dir():
        # These languages cannot run in the sandbox, and this machine is the student's own.
        with open(workshop / "course/course.yaml", "a") as settings:
            settings.write("trustInAutograder: true\n")

    options = [student, PROJECTS, "--classroom50", student / "result.json"]
    graded = subprocess.run([*grade, *options], cwd=workshop, stdout=subprocess.PIPE)
    (student / "release-body.md").write_bytes(graded.stdout)
    sys.exit(graded.returncode)
